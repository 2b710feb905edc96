package io.coordkit.spring.boot4;

import io.coordkit.spring.internal.RequiredBoot;

/** Checks that the application uses Spring Boot 4. */
final class RequiredBoot4 extends RequiredBoot {

    /** Called by Spring Boot. */
    public RequiredBoot4() {
        super(4, "coord-spring-boot-starter", "coord-spring-boot3-starter");
    }
}
