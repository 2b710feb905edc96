package outside.warehouse;

import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;

/** Keeps the spans of the warehouse, in place of a server for traces. */
@Component
public class Spans implements SpanProcessor {
    private final BlockingQueue<String> ended = new LinkedBlockingQueue<>();

    /** Prints the spans with their traces. Ends after the one with this name, or if there is none for a minute. */
    public void printUntil(String name) throws InterruptedException {
        String span;
        do {
            span = ended.poll(1, TimeUnit.MINUTES);
            System.out.println("span: " + span);
        } while (span != null && !span.contains(name));
    }

    @Override
    public void onStart(Context parent, ReadWriteSpan span) {}

    @Override
    public boolean isStartRequired() {
        return false;
    }

    @Override
    public void onEnd(ReadableSpan span) {
        ended.add(span.getName() + " in trace " + span.getSpanContext().getTraceId());
    }

    @Override
    public boolean isEndRequired() {
        return true;
    }
}
