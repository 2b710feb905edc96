package io.coordkit.spring;

import io.coordkit.observe.CoordEvent;
import io.coordkit.observe.CoordObserver;
import java.util.List;

/** Passes all events to several observers. A failure of one of them does not affect the others. */
record CompositeObserver(List<CoordObserver> all) implements CoordObserver {

    static CoordObserver of(List<CoordObserver> observers) {
        return new CompositeObserver(
                observers.stream().map(CoordObserver::guarded).toList());
    }

    @Override
    public void on(CoordEvent event) {
        all.forEach(observer -> observer.on(event));
    }

    @Override
    public CoordObserver forBackend(String backend) {
        return new CompositeObserver(
                all.stream().map(observer -> observer.forBackend(backend)).toList());
    }
}
