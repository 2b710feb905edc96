package io.coordkit.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.coordkit.lock.Hold;
import io.coordkit.lock.LockClient;
import io.coordkit.testkit.Patiently;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.csrf.CsrfTokenRequestHandler;
import org.springframework.security.web.csrf.XorCsrfTokenRequestAttributeHandler;

/** The console behind the application's own security, with the requests that its page sends. */
@Tag("slow")
@Tag("extended")
class ConsoleRouteTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String ENABLED = "coordkit.console.enabled=true";

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .cookieHandler(new CookieManager())
            .build();

    @EnableAutoConfiguration
    static class Application {
        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(
                    User.withUsername("ada")
                            .password("{noop}test")
                            .roles("COORDKIT")
                            .build(),
                    User.withUsername("customer")
                            .password("{noop}test")
                            .roles("USER")
                            .build());
        }
    }

    /** Requires no login, and expects the CSRF token as single-page applications send it. */
    static class OpenToAll extends Application {
        @Bean
        SecurityFilterChain chain(HttpSecurity http) throws Exception {
            XorCsrfTokenRequestAttributeHandler masking = new XorCsrfTokenRequestAttributeHandler();
            CsrfTokenRequestHandler handler = new CsrfTokenRequestHandler() {
                @Override
                public void handle(
                        HttpServletRequest request, HttpServletResponse response, Supplier<CsrfToken> token) {
                    masking.handle(request, response, token);
                }

                @Override
                public @Nullable String resolveCsrfTokenValue(HttpServletRequest request, CsrfToken token) {
                    String plain = request.getHeader(token.getHeaderName());
                    return plain != null ? plain : masking.resolveCsrfTokenValue(request, token);
                }
            };
            return http.httpBasic(Customizer.withDefaults())
                    .csrf(csrf -> csrf.csrfTokenRepository(CookieCsrfTokenRepository.withHttpOnlyFalse())
                            .csrfTokenRequestHandler(handler))
                    .build();
        }
    }

    private static ConfigurableApplicationContext start(Class<?> application, String... properties) {
        return new SpringApplicationBuilder(application)
                .web(WebApplicationType.SERVLET)
                .properties(
                        Libraries.only(Libraries.SECURITY),
                        ENABLED,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.servlet.context-path=/shop",
                        "spring.mvc.servlet.path=/mvc",
                        "coordkit.locks.uri=memory:" + UUID.randomUUID())
                .properties(properties)
                .run();
    }

    private static String root(ConfigurableApplicationContext context, String port) {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local." + port + ".port");
    }

    private static HttpRequest.Builder request(String user, String url) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        String login = Base64.getEncoder().encodeToString((user + ":test").getBytes(UTF_8));
        return user.isEmpty() ? request : request.header("Authorization", "Basic " + login);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String field(String name, String json) {
        Matcher found = Pattern.compile("\"" + name + "\":\"([^\"]*)\"").matcher(json);
        return found.find() ? found.group(1) : "";
    }

    /** Returns a request that releases the lock "job", with or without the application's CSRF token. */
    private HttpRequest.Builder release(String user, String console, boolean withCsrf) throws Exception {
        String seen = field(
                "seen",
                send(request(user, console + "api/row?section=locks&key=job")).body());
        String about = withCsrf ? send(request(user, console + "api/console")).body() : "";
        String token = field("token", about);
        String parameter = field("parameter", about);
        HttpRequest.Builder request = request(
                        user,
                        console + "api/act?section=locks" + (parameter.isEmpty() ? "" : "&" + parameter + "=" + token))
                .header("Origin", "http://" + URI.create(console).getAuthority())
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("""
                        {"action": "release", "operator": "mallory", "reason": "hangs",
                         "items": [{"key": "job", "seen": "%s"}]}""".formatted(seen)));
        return field("header", about).isEmpty() ? request : request.header(field("header", about), token);
    }

    @Test
    void operator_actsOnTheManagementPort_withTheDefaultSecurity() throws Exception {
        try (ConfigurableApplicationContext context = start(
                Application.class,
                "coordkit.console.read-only=false",
                "coordkit.console.show-data=true",
                "spring.application.name=web-shop",
                "management.server.address=127.0.0.1",
                "management.server.port=0",
                "management.server.base-path=/manage")) {
            Hold hold = context.getBean(LockClient.class).mutex("job").acquire(MAX_WAIT);
            String console = root(context, "management") + "/manage/actuator/coordkit-console/";
            String main = root(context, "server") + "/shop/mvc/actuator/coordkit-console/";

            assertThat(send(request("", console)).statusCode()).isIn(302, 401);
            assertThat(send(request("customer", console + "api/console")).body())
                    .contains("coordkit.console.role");
            assertThat(send(request("ada", main)).statusCode()).isEqualTo(404);
            assertThat(send(request("ada", console)).headers().firstValue("Content-Security-Policy"))
                    .isPresent();
            assertThat(field(
                            "operator",
                            send(request("ada", console + "api/console")).body()))
                    .isEqualTo("ada");
            assertThat(send(request("ada", console + "api/console")).body())
                    .contains("\"application\":\"web-shop\"", "\"showsData\":true");
            assertThat(field(
                            "address",
                            send(request("ada", console + "api/stores")).body()))
                    .isEqualTo(context.getEnvironment().getProperty("coordkit.locks.uri"));

            assertThat(send(release("ada", console, false)).statusCode()).isIn(302, 401, 403);
            assertThat(send(release("ada", console, true).setHeader("Origin", "http://example.org"))
                            .body())
                    .contains("Origin");
            assertThat(hold.isHeld()).isTrue();
            assertThat(send(release("ada", console, true)).body()).contains("DONE");
            Patiently.await("the holder notices it", MAX_WAIT, () -> !hold.isHeld());
        }
    }

    @Test
    void console_isReadOnly_andNeedsALogin_evenIfTheApplicationNeedsNone() throws Exception {
        try (ConfigurableApplicationContext context =
                start(OpenToAll.class, "coordkit.console.role=**", "server.forward-headers-strategy=framework")) {
            String path = root(context, "server") + "/shop/mvc/actuator/coordkit-console";
            String console = path + "/";

            for (String url : new String[] {console, console + "api/rows?section=locks"}) {
                HttpResponse<String> anonymous = send(request("", url));
                assertThat(anonymous.statusCode()).isEqualTo(403);
                assertThat(anonymous.body()).contains("needs a login");
            }
            assertThat(send(request("customer", path)).headers().firstValue("Location"))
                    .hasValue("coordkit-console/");
            // This request has passed the CSRF protection and the check of its origin.
            assertThat(send(release("customer", console, true)
                                    .setHeader("Origin", "http://ops.example.org")
                                    .header("X-Forwarded-Host", "ops.example.org")
                                    .header("X-Forwarded-Port", "80")
                                    .header("X-Forwarded-Prefix", "/tools"))
                            .body())
                    .contains("read-only");
        }
    }

    @Test
    void console_isOffByDefault_andNeedsNoActuator() {
        new WebApplicationContextRunner()
                .withUserConfiguration(ConsoleManagementConfiguration.class)
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(ConsoleRoute.class));
        WebApplicationContextRunner runner = new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ConsoleAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader(ManagementContextConfiguration.class));
        runner.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(ConsoleRoute.class));
        runner.withPropertyValues(ENABLED).run(context -> assertThat(context).hasSingleBean(ConsoleRoute.class));
    }

    @Test
    void consoleThatCannotBeServed_failsTheStart() {
        new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ConsoleAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader("com.fasterxml.jackson.core"))
                .withPropertyValues(ENABLED)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("io.coordkit:coord-console"));
        new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ConsoleAutoConfiguration.class))
                .withPropertyValues(ENABLED)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("WebFlux"));
    }
}
