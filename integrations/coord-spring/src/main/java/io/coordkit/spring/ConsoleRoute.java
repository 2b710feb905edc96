package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.Setting;
import io.coordkit.config.internal.SpringSetting;
import io.coordkit.console.internal.ApplicationIdentity;
import io.coordkit.console.internal.LiveSections;
import io.coordkit.console.internal.section.LiveParts;
import io.coordkit.console.internal.web.ConsoleHandler;
import io.coordkit.console.internal.web.ConsoleRequest;
import io.coordkit.console.internal.web.ConsoleResponse;
import io.coordkit.internal.concurrent.Threads;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.core.env.Environment;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.util.function.SingletonSupplier;

/**
 * Serves the console to users who have logged in and have a role. Thread-safe.
 *
 * <p>It is the last filter of its path, so the application's security comes first. It checks the role itself, because a
 * rule such as {@code anyRequest().authenticated()} would admit every customer. {@link HttpRoute} explains why it is no
 * servlet.
 */
final class ConsoleRoute extends FilterRegistrationBean<Filter> {
    private static final String NAME = "coordkit-console";
    private static final String ROLE = SpringSetting.TABLE.key(SpringSetting.CONSOLE_ROLE);
    /** As in the servlet specification. */
    private static final String ANY_USER = "**";

    private static final Logger log = LoggerFactory.getLogger(ConsoleRoute.class);

    private final String path;
    private final String role;
    private final boolean showsData;
    private final Supplier<ConsoleHandler> handler;

    /** Creates no bean, because the web server is created before the database is initialized. */
    ConsoleRoute(Environment environment, BeanFactory beans, boolean hasOwnPort) {
        Binder properties = Binder.get(environment);
        String servlet = hasOwnPort ? "" : text(properties, "spring.mvc.servlet.path", "");
        String actuator = text(properties, "management.endpoints.web.base-path", "/actuator");
        path = String.join("/", "", servlet, actuator, NAME).replaceAll("/+", "/");
        role = text(properties, ROLE, SpringSetting.CONSOLE_ROLE.byDefault()).strip();
        if (role.isEmpty()) {
            throw new ConfigurationException(ROLE + " is empty. Name a role, or ** for all users who have logged in");
        }
        boolean isReadOnly = flag(properties, SpringSetting.CONSOLE_READ_ONLY);
        showsData = flag(properties, SpringSetting.CONSOLE_SHOW_DATA);
        ApplicationIdentity identity = ApplicationIdentity.ofRunning(
                text(properties, "coordkit.name", text(properties, "spring.application.name", "")),
                () -> beans.getBeanProvider(CoordkitParts.class).stream()
                        .flatMap(parts -> parts.stores().all().stream())
                        .toList());
        handler = SingletonSupplier.of(() ->
                new ConsoleHandler(identity, LiveSections.of(parts(beans)), isReadOnly, beans.getBean(Threads.class)));
        setFilter((request, response, others) -> serve((HttpServletRequest) request, (HttpServletResponse) response));
        addUrlPatterns(path + "/*");
        setDispatcherTypes(DispatcherType.REQUEST);
        setOrder(LOWEST_PRECEDENCE);
        log.info(
                "Serving the console at {}/ to users with the role {}. Read-only: {}. Shows data: {}",
                path,
                role,
                isReadOnly,
                showsData);
    }

    private static boolean flag(Binder properties, Setting<Boolean> setting) {
        return properties.bind(SpringSetting.TABLE.key(setting), Boolean.class).orElse(setting.byDefault());
    }

    private static String text(Binder properties, String key, String byDefault) {
        return properties.bind(key, String.class).orElse(byDefault);
    }

    private static LiveParts parts(BeanFactory beans) {
        return new LiveParts() {
            @Override
            public <T> List<T> all(Class<T> type) {
                return beans.getBeanProvider(type).orderedStream().toList();
            }
        };
    }

    private void serve(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String wanted = request.getServletPath() + Objects.requireNonNullElse(request.getPathInfo(), "");
        if (wanted.length() <= path.length()) {
            // The page's addresses are relative, and need the slash. A relative target also works behind a proxy.
            response.setStatus(HttpServletResponse.SC_FOUND);
            response.setHeader("Location", NAME + "/");
            return;
        }
        ConsoleResponse answer = answer(request, wanted.substring(path.length() + 1));
        response.setStatus(answer.status());
        answer.headers().forEach(response::setHeader);
        response.getOutputStream().write(answer.body());
    }

    private ConsoleResponse answer(HttpServletRequest request, String rest) throws IOException {
        Principal user = request.getUserPrincipal();
        if (user == null) {
            return ConsoleResponse.error(
                    403, "The console needs a login. Let the application's security require one for " + path + "/**");
        }
        if (!role.equals(ANY_USER) && !request.isUserInRole(role)) {
            return ConsoleResponse.error(403, "The console is only for users with the role that " + ROLE + " names");
        }
        // The name, and not the class, because the application may have no Spring Security.
        Object token = request.getAttribute("org.springframework.security.web.csrf.CsrfToken");
        return handler.get()
                .handle(new ConsoleRequest(
                        request.getMethod(),
                        rest,
                        Objects.requireNonNullElse(request.getQueryString(), ""),
                        request::getHeader,
                        request.getInputStream(),
                        request.getServerName() + ":" + request.getServerPort(),
                        user.getName(),
                        showsData,
                        token != null && rest.equals(ConsoleHandler.API + "console") ? csrf(token) : Map.of()));
    }

    /**
     * Spring Security masks this token. An application that keeps its token in a cookie may expect it unmasked in the
     * header, but always accepts this form as a parameter.
     */
    private static Map<String, String> csrf(Object attribute) {
        CsrfToken token = (CsrfToken) attribute;
        return token.getHeaderName().equalsIgnoreCase("X-CSRF-TOKEN")
                ? Map.of("token", token.getToken(), "header", token.getHeaderName())
                : Map.of("token", token.getToken(), "parameter", token.getParameterName());
    }
}
