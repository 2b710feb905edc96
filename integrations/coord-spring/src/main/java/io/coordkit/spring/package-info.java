/**
 * The Spring integration that the Spring Boot starters share. Applications use the annotation
 * {@link io.coordkit.spring.Locked}.
 */
@NullMarked
package io.coordkit.spring;

import org.jspecify.annotations.NullMarked;
