package io.coordkit.spring.internal;

import io.coordkit.ConfigurationException;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Stops the start of an application that has the starter for another version of Spring Boot. */
public abstract class RequiredBoot implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private final int major;
    private final String starter;
    private final String other;

    /**
     * @param major the first number of the version that the starter is for
     * @param starter the starter's artifact ID
     * @param other the artifact ID of the starter for other versions
     */
    protected RequiredBoot(int major, String starter, String other) {
        this.major = major;
        this.starter = starter;
        this.other = other;
    }

    @Override
    public final void initialize(ConfigurableApplicationContext context) {
        require(SpringBootVersion.getVersion());
    }

    /**
     * Checks a version of Spring Boot.
     *
     * @throws ConfigurationException if the starter is for another version
     */
    public final void require(String version) {
        if (!version.startsWith(major + ".")) {
            throw new ConfigurationException("The dependency " + starter + " is for Spring Boot " + major
                    + ", but this application uses Spring Boot " + version + ". Replace it with " + other);
        }
    }
}
