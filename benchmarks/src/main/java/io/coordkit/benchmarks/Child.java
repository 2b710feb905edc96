package io.coordkit.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.coordkit.testkit.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;

/** Another Java process, which answers each line of its input with one line. Not thread-safe. */
final class Child implements AutoCloseable {
    private final ChildJvm process;
    private final BufferedReader answers;

    private Child(ChildJvm process) {
        this.process = process;
        this.answers = new BufferedReader(new InputStreamReader(process.output(), UTF_8));
    }

    /** Starts a main class that calls {@link #serve}. */
    static Child start(Class<?> main, String... arguments) {
        return new Child(ChildJvm.startPiped(main, arguments));
    }

    /** What the other process does with a line. */
    interface Service {
        String answer(String request) throws Exception;
    }

    /** Answers the parent of this process, until the parent ends. */
    static void serve(Service service) throws Exception {
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            System.out.println(service.answer(request));
        }
    }

    /** Lets the processes carry out a request at the same time, and waits for them. */
    static void askAll(List<Child> children, String request) throws IOException {
        children.forEach(child -> child.process.tell(request));
        for (Child child : children) {
            child.answer();
        }
    }

    String ask(String request) throws IOException {
        process.tell(request);
        return answer();
    }

    private String answer() throws IOException {
        String answer = answers.readLine();
        if (answer == null) {
            throw new IOException("The other process has ended. The measurement is not valid");
        }
        return answer;
    }

    @Override
    public void close() {
        process.close();
    }
}
