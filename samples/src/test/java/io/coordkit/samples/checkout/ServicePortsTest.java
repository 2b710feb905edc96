package io.coordkit.samples.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("extended")
class ServicePortsTest {
    @Test
    void reservedPorts_areNotReservedAgain_thoughNoServiceListens() throws IOException {
        try (ServicePorts ports = ServicePorts.reserve()) {
            assertThat(ServicePorts.reserve(ports.inventory() - 1)).isEmpty();
        }
    }
}
