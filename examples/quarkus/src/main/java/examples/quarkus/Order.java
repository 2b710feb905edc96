package examples.quarkus;

/** What a customer asks for. Each seat costs one credit. */
public record Order(String customer, String concert, int seats) {
    public Order {
        if (customer == null || !customer.matches("[\\w-]{1,50}") || concert == null || seats < 1) {
            throw new IllegalArgumentException("An order needs a customer, a concert and at least one seat");
        }
    }
}
