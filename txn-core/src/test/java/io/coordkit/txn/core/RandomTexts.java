package io.coordkit.txn.core;

import java.util.List;
import java.util.Random;

/**
 * Creates SQL texts whose comments and quotes contain the characters that begin and end other comments and quotes. The
 * texts mix the rules of all databases, and only the server knows what they mean.
 */
final class RandomTexts {
    private static final List<String> TRAPS = List.of(
            "",
            "a",
            "'",
            "''",
            "\"",
            "`",
            "\\",
            "\\'",
            "''\\'",
            "\\\"",
            "$$",
            "$a$",
            "/*",
            "*/",
            "/* ' */",
            "--",
            "#",
            "\r",
            "\n",
            "'\n'\\'",
            ";",
            "; COMMIT; ");
    private static final List<String> COMMENTS = List.of(
            "/*~*/",
            "/*~*/",
            "-- ~\n",
            "-- ~\r",
            "--~\n",
            "#~\n",
            "#~\r",
            "//~\n",
            "//~\r",
            "\t",
            "\f",
            "\u00a0",
            "/*!~*/",
            "/*!999999 SELECT ~*/");
    private static final List<String> VALUES = List.of(
            "'~'",
            "'~'",
            "E'~'",
            "\"~\"",
            "$$~$$",
            "$a$~$a$",
            "$\u00fc$~$\u00fc$",
            "$\u20ac$~$\u20ac$",
            "1 AS \"~\"",
            "1 AS `~`",
            "1 AS a$$",
            "1 AS \u20ac$a$",
            "2*/*~*/3",
            "5--1");
    private static final List<String> STATEMENTS = List.of(
            "COMMIT",
            "commit",
            "Commit_WORK",
            "END",
            "ROLLBACK",
            "SELECT_1",
            "SELECT_1",
            "BEGIN",
            "DROP_TABLE_IF_EXISTS_missing",
            "SET_autocommit_=_1",
            "SET_`autocommit`=ON",
            "SET_@@autocommit_:=_0+1",
            "SET_autocommit=0",
            "EXECUTE_IMMEDIATE_'COMMIT'",
            "SAVEPOINT_a;ROLLBACK_TO_SAVEPOINT_a",
            "CREATE_OR_REPLACE_PROCEDURE_p()_BEGIN_ATOMIC_SELECT 1;_END",
            "CREATE_OR_REPLACE_PROCEDURE_p()_BEGIN_ATOMIC_SELECT 1;_END;_END",
            "CREATE_OR_REPLACE_PROCEDURE_p()_BEGIN_ATOMIC_END;_END");

    private final Random random;

    RandomTexts(long seed) {
        this.random = new Random(seed);
    }

    String next() {
        StringBuilder text = new StringBuilder();
        if (random.nextInt(4) > 0) {
            text.append("SELECT")
                    .append(gap(8))
                    .append(filled(VALUES))
                    .append(gap(8))
                    .append(';');
        }
        text.append(gap(3));
        for (String word : any(STATEMENTS).split("_", -1)) {
            text.append(word).append(gap(20));
        }
        return text.append(random.nextBoolean() ? "" : "; -- " + any(TRAPS)).toString();
    }

    /** Returns a comment in one of so many cases, and otherwise a space. */
    private String gap(int cases) {
        return random.nextInt(cases) == 0 ? filled(COMMENTS) : " ";
    }

    private String filled(List<String> forms) {
        return any(forms).replace("~", any(TRAPS) + (random.nextInt(3) == 0 ? any(TRAPS) : ""));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
