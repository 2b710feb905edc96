package examples.manual;

import org.springframework.boot.autoconfigure.SpringBootApplication;

/** All beans of the manual in one application. Its settings are in {@code application.properties}. */
@SpringBootApplication
class Application {}
