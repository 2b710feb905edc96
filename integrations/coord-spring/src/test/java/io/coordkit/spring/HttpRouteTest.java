package io.coordkit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.coordkit.Coordkit;
import io.coordkit.CoordkitConfig;
import io.coordkit.testkit.Patiently;
import io.coordkit.testkit.server.FreePort;
import io.coordkit.txn.Codec;
import io.coordkit.txn.Outcome;
import io.coordkit.txn.ParticipantType;
import io.coordkit.txn.Tcc;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.HttpEndpoints;
import io.coordkit.txn.spi.BranchCall;
import io.coordkit.txn.spi.Inquiry;
import io.coordkit.txn.spi.InquiryEndpoint;
import io.coordkit.txn.spi.InquiryReply;
import io.coordkit.txn.spi.TxnOrigin;
import jakarta.servlet.Filter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Another coordinator calls the participant of an application, and asks its log, beside Spring Security. */
@Tag("slow")
@Tag("extended")
class HttpRouteTest {
    private static final String SECRET = "the-secret-of-this-test";
    private static final String OTHER_SECRET = "the-secret-after-its-change";
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final String USER = "Basic dXNlcjp0ZXN0"; // user:test

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final String database = "jdbc:h2:mem:" + UUID.randomUUID() + ";WRITE_DELAY=0";
    private final int port = FreePort.find();

    @EnableAutoConfiguration
    @Import({Echo.class, Pages.class})
    static class Application {}

    @Participant(name = "echo")
    static class Echo {
        private final Map<String, BranchCall> confirmed = new ConcurrentHashMap<>();

        @OnTry
        String reserve(String request) {
            return request;
        }

        @OnConfirm
        void confirm(String request, BranchCall call) {
            confirmed.put(request, call);
        }

        @OnCancel
        void cancel(String request) {}
    }

    @RestController
    static class Pages {
        @RequestMapping("/**")
        String any() {
            return "a page of the application";
        }
    }

    static class OwnFilters {
        @Bean
        SecurityFilterChain chain(HttpSecurity http) throws Exception {
            return http.authorizeHttpRequests(requests -> requests.requestMatchers("/public")
                            .permitAll()
                            .anyRequest()
                            .authenticated())
                    .httpBasic(Customizer.withDefaults())
                    .build();
        }

        @Bean
        FilterRegistrationBean<Filter> formReader() {
            FilterRegistrationBean<Filter> reader = new FilterRegistrationBean<>((request, response, others) -> {
                request.setAttribute("form", request.getParameterMap());
                others.doFilter(request, response);
            });
            reader.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return reader;
        }
    }

    private ConfigurableApplicationContext start(Class<?> more, String... properties) {
        return new SpringApplicationBuilder(Application.class, more)
                .web(WebApplicationType.SERVLET)
                .properties(
                        Libraries.only(Libraries.SECURITY),
                        "server.address=127.0.0.1",
                        "server.port=" + port,
                        "spring.security.user.password=test",
                        "spring.datasource.url=" + database,
                        "spring.datasource.username=sa",
                        "coordkit.http.secret=" + SECRET,
                        "coordkit.tcc.log=app:database",
                        "coordkit.tcc.home=orders")
                .properties(properties)
                .run();
    }

    @Test
    void aSecondStart_thatFailsOnItsPort_replacesNoCoordinator() {
        try (ConfigurableApplicationContext running = start(Application.class, "coordkit.tcc.name=pod-0")) {
            JdbcTemplate sql = new JdbcTemplate(running.getBean(DataSource.class));
            List<String> before = sql.queryForList("SELECT coordinator FROM coordkit_txn_coordinator", String.class);

            assertThatThrownBy(() -> start(Application.class, "coordkit.tcc.name=pod-0"))
                    .hasStackTraceContaining(Integer.toString(port));

            assertThat(sql.queryForList("SELECT coordinator FROM coordkit_txn_coordinator", String.class))
                    .isEqualTo(before);
        }
    }

    @Test
    void aLogWithAName_answersForItsWorkUnderDefault_butNotForAnotherMark() throws Exception {
        try (ConfigurableApplicationContext running = start(Application.class);
                InquiryEndpoint log = HttpEndpoints.inquiries(url("/coordkit"), HttpAccess.secret(SECRET))) {
            running.getBean(Tcc.class)
                    .begin("order-1")
                    .timeout(MAX_WAIT)
                    .awaitPhase2(MAX_WAIT)
                    .run(tx -> tx.call(ParticipantType.of("echo", Codec.text(), Codec.text()), "book"))
                    .orElseThrow();
            BranchCall call =
                    running.getBean(Echo.class).confirmed.values().iterator().next();
            Function<String, Inquiry> from = coordinator ->
                    new Inquiry("order-1", call.branch(), new TxnOrigin("default", coordinator, 1, call.deadline()));

            assertThat(log.ask(from.apply(call.origin().coordinator())))
                    .succeedsWithin(MAX_WAIT)
                    .isInstanceOf(InquiryReply.Confirm.class);
            assertThat(log.ask(from.apply("other/1#0000")))
                    .failsWithin(MAX_WAIT)
                    .withThrowableThat()
                    .withMessageContaining("belongs to another transaction log");
        }
    }

    private URI url(String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    private HttpResponse<String> send(String method, String path, String authorization) throws Exception {
        return client.send(
                HttpRequest.newBuilder(url(path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .header("Accept", "application/json")
                        .header("Authorization", authorization)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private void assertServes(ConfigurableApplicationContext application, String route, String secret)
            throws Exception {
        String form = "_method=DELETE&sku=4711";
        var echo = application.getBean(Participants.class).type("echo", String.class, String.class);
        Map<String, BranchCall> confirmed = application.getBean(Echo.class).confirmed;
        try (Coordkit caller = Coordkit.open(CoordkitConfig.fromMap(Map.of(
                "coordkit.tcc.log",
                database,
                "coordkit.tcc.user",
                "sa",
                "coordkit.tcc.home",
                "orders",
                "coordkit.tcc.endpoints.secret",
                SECRET,
                "coordkit.require-server",
                "false",
                "coordkit.tcc.participants.echo",
                url(route).toString())))) {
            assertThat(caller.tcc().begin("g1").timeout(MAX_WAIT).run(tx -> tx.call(echo, form)))
                    .isEqualTo(new Outcome.Committed<>("g1", form));
            Patiently.await("the confirm", MAX_WAIT, () -> confirmed.containsKey(form));
        }

        BranchCall call = Objects.requireNonNull(confirmed.get(form));
        Inquiry inquiry = new Inquiry(call.gid(), call.branch(), call.origin());
        try (InquiryEndpoint log = HttpEndpoints.inquiries(url(route), HttpAccess.secret(secret))) {
            Patiently.await(
                    "the answer",
                    MAX_WAIT,
                    () -> log.ask(inquiry)
                            .handle((reply, late) -> reply instanceof InquiryReply.Confirm)
                            .toCompletableFuture()
                            .join());
        }
        for (String wrong : new String[] {"", USER, "Bearer another-secret-of-no-one"}) {
            HttpResponse<String> refused = send("POST", route, wrong);
            assertThat(refused.statusCode()).isEqualTo(401);
            assertThat(refused.headers().firstValue("www-authenticate")).contains("Bearer");
        }
    }

    /** Neither our secret nor a path like ours opens a page, and the protection against CSRF stays. */
    private void assertProtectsPages(String base, String route) throws Exception {
        for (String page : new String[] {base + "/orders", route + "/more", route + "s"}) {
            assertThat(send("GET", page, "Bearer " + SECRET).statusCode()).isEqualTo(401);
            assertThat(send("GET", page, USER).body()).isEqualTo("a page of the application");
            assertThat(send("POST", page, USER).statusCode()).isIn(401, 403);
        }
    }

    @Test
    void withTheDefaultChain_aContextPath_aServletPath_andLazyBeans() throws Exception {
        String route = "/shop/api/coordkit";
        try (ConfigurableApplicationContext application = start(
                Application.class,
                "server.servlet.context-path=/shop",
                "spring.mvc.servlet.path=/api/",
                "spring.main.lazy-initialization=true")) {
            assertServes(application, route, SECRET);
            assertProtectsPages("/shop/api", route);
        }
    }

    @Test
    void withAnOwnChain_filtersThatReadForms_anotherPath_andASecondSecret() throws Exception {
        String route = "/internal/txn";
        try (ConfigurableApplicationContext application = start(
                OwnFilters.class,
                "spring.mvc.hiddenmethod.filter.enabled=true",
                "coordkit.http.path=" + route,
                "coordkit.http.other-secret=" + OTHER_SECRET)) {
            assertServes(application, route, OTHER_SECRET);
            assertProtectsPages("", route);
            assertThat(send("GET", "/public", "").statusCode()).isEqualTo(200);
        }
    }

    private static WebApplicationContextRunner web(String... properties) {
        return new WebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HttpRouteAutoConfiguration.class))
                .withPropertyValues(properties);
    }

    @Test
    void withoutASecret_orSwitchedOff_thereIsNoRoute() {
        web("coordkit.http.secret=" + SECRET).run(context -> assertThat(context).hasSingleBean(HttpRoute.class));
        web("coordkit.http.path=/txn").run(context -> assertThat(context).doesNotHaveBean(HttpRoute.class));
        web("coordkit.http.secret=" + SECRET, "coordkit.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(HttpRoute.class));
    }

    @ParameterizedTest
    @CsvSource({
        "secret=, coordkit.http.secret: secret must be 16 to 256",
        "secret=${A_MISSING_VARIABLE}, placeholder",
        "other-secret=short, coordkit.http.other-secret: secret must be 16 to 256",
        "other-secret=${A_MISSING_VARIABLE}, placeholder",
        "path=/*, without wildcards",
        "path=/, without wildcards",
        "path=/a/../b, without wildcards"
    })
    void aMistake_stopsTheStart(String property, String message) {
        web("coordkit.http.secret=" + SECRET, "coordkit.http." + property)
                .run(context -> assertThatThrownBy(() -> context.getBean(HttpRoute.class))
                        .hasStackTraceContaining(message));
    }

    @Test
    void withWebFlux_theSecretStopsTheStart() {
        var reactive = new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HttpRouteAutoConfiguration.class));
        reactive.run(context -> assertThat(context).hasNotFailed());
        reactive.withPropertyValues("coordkit.http.secret=" + SECRET)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("a bean of type TxnServer"));
    }
}
