package io.coordkit.spring.boot3;

import io.coordkit.spring.internal.RequiredBoot;

/** Checks that the application uses Spring Boot 3. */
final class RequiredBoot3 extends RequiredBoot {

    /** Called by Spring Boot. */
    public RequiredBoot3() {
        super(3, "coord-spring-boot3-starter", "coord-spring-boot-starter");
    }
}
