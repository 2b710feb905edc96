package io.coordkit.ctl.settings;

import io.coordkit.ConfigurationException;
import io.coordkit.internal.logging.LogText;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.regex.Pattern;

/** Evaluates a condition on Spring's profiles, such as {@code prod & !(eu | us)}. */
final class ProfileExpression {
    private static final Pattern TOKEN = Pattern.compile("[!&|()]|[^!&|()\\s]+");
    private static final int MAX_TOKENS = 200;

    private final Deque<String> tokens = new ArrayDeque<>();
    private final String text;
    private final Collection<String> active;

    private ProfileExpression(String text, Collection<String> active) {
        this.text = text;
        this.active = active;
        TOKEN.matcher(text).results().forEach(token -> tokens.add(token.group()));
    }

    static boolean matches(String text, Collection<String> active) {
        ProfileExpression expression = new ProfileExpression(text, active);
        expression.require(expression.tokens.size() <= MAX_TOKENS);
        boolean result = expression.chain();
        expression.require(expression.tokens.isEmpty());
        return result;
    }

    /** As in Spring, a chain has only one kind of operator. */
    private boolean chain() {
        boolean result = operand();
        String operator = "&".equals(tokens.peek()) ? "&" : "|";
        while (take(operator)) {
            boolean next = operand();
            result = operator.equals("&") ? result && next : result || next;
        }
        return result;
    }

    private boolean operand() {
        if (take("!")) {
            return !operand();
        }
        if (take("(")) {
            boolean result = chain();
            require(take(")"));
            return result;
        }
        require(!tokens.isEmpty() && !"&|)".contains(tokens.element()));
        return active.contains(tokens.remove());
    }

    private boolean take(String token) {
        return token.equals(tokens.peek()) && tokens.remove(token);
    }

    private void require(boolean isValid) {
        if (!isValid) {
            throw new ConfigurationException("spring.config.activate.on-profile must be like 'prod & !(eu | us)', was '"
                    + LogText.excerpt(text) + "'");
        }
    }
}
