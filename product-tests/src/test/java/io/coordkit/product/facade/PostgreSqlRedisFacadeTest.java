package io.coordkit.product.facade;

class PostgreSqlRedisFacadeTest extends FacadeContract {
    @Override
    Stack stack() {
        return Stack.POSTGRESQL_REDIS;
    }
}
