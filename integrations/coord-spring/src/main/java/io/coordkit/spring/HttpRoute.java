package io.coordkit.spring;

import io.coordkit.ConfigurationException;
import io.coordkit.config.internal.SpringSetting;
import io.coordkit.internal.logging.LogText;
import io.coordkit.txn.http.HttpAccess;
import io.coordkit.txn.http.TxnHandler;
import io.coordkit.txn.http.TxnServlet;
import io.coordkit.txn.internal.TransportProvider.Served;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.core.env.Environment;

/**
 * The one URL at which the application serves its participants and destinations, and answers outcome queries.
 * Thread-safe.
 *
 * <p>It is the first filter of that URL, and never calls the next one. So Spring Security and the application's filters
 * need no rule for it. A security chain of our own would switch off Spring Boot's default chain. A servlet of our own
 * would change how Spring Security 6 matches the application's paths.
 */
final class HttpRoute extends FilterRegistrationBean<Filter> implements SmartInitializingSingleton {
    static final String SECRET = "coordkit.http.secret";
    private static final String OTHER_SECRET = SpringSetting.TABLE.key(SpringSetting.HTTP_OTHER_SECRET);
    private static final String PATH = SpringSetting.TABLE.key(SpringSetting.HTTP_PATH);
    /** A wildcard would take routes away from the application. */
    private static final Pattern EXACT_PATH = Pattern.compile("(/[\\w-][\\w.-]{0,99}){1,10}");

    private static final Logger log = LoggerFactory.getLogger(HttpRoute.class);

    private final Binder properties;
    private final BeanFactory beans;
    private final HttpAccess access;
    private volatile @Nullable TxnServlet servlet;

    /** Creates no bean, because the web server is created before the database is initialized. */
    HttpRoute(Environment environment, BeanFactory beans) {
        this.properties = Binder.get(environment);
        this.beans = beans;
        this.access = access();
        setFilter((request, response, others) -> answer(request, response));
        addUrlPatterns(path());
        setDispatcherTypes(DispatcherType.REQUEST);
        setOrder(HIGHEST_PRECEDENCE);
    }

    private String text(String key, String byDefault) {
        return properties.bind(key, String.class).orElse(byDefault);
    }

    private HttpAccess access() {
        HttpAccess first = accessWith(SECRET);
        String other = text(OTHER_SECRET, "");
        if (other.isEmpty()) {
            return first;
        }
        accessWith(OTHER_SECRET);
        return first.orSecret(other);
    }

    private HttpAccess accessWith(String key) {
        String secret = text(key, "");
        // Spring leaves a placeholder as it is if its variable is missing. Everyone could guess that text.
        if (secret.contains("${")) {
            throw new ConfigurationException(key + " contains a placeholder without a value. Set its variable");
        }
        try {
            return HttpAccess.secret(secret);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(key + ": " + e.getMessage(), e);
        }
    }

    /** A container runs filters only for paths that have a servlet, so the path is below that of Spring MVC. */
    private String path() {
        String path = text(PATH, SpringSetting.HTTP_PATH.byDefault());
        if (!EXACT_PATH.matcher(path).matches()) {
            throw new ConfigurationException(PATH + " must be a path such as /coordkit, without wildcards, but is '"
                    + LogText.excerpt(path) + "'");
        }
        return text("spring.mvc.servlet.path", "").replaceFirst("/$", "") + path;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Served served = new ServedBeans(beans, properties).all();
        servlet = new TxnServlet(TxnHandler.of(served.participants(), served.logs(), access)
                .withSagaParticipants(served.sagaParticipants())
                .withDestinations(served.destinations()));
        log.info(
                "Serving the participants {} and the transaction logs {} at {}",
                served.participants().keySet(),
                served.logs().keySet(),
                getUrlPatterns());
        if (!served.sagaParticipants().isEmpty() || !served.destinations().isEmpty()) {
            log.info(
                    "Also serving the participants of sagas {} and the destinations {}",
                    served.sagaParticipants().keySet(),
                    served.destinations().keySet());
        }
    }

    private void answer(ServletRequest request, ServletResponse response) throws ServletException, IOException {
        TxnServlet ready = servlet;
        if (ready == null) {
            ((HttpServletResponse) response).setStatus(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        } else {
            ready.service(request, response);
        }
    }
}
