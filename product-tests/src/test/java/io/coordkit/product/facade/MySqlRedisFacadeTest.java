package io.coordkit.product.facade;

class MySqlRedisFacadeTest extends FacadeContract {
    @Override
    Stack stack() {
        return Stack.MYSQL_REDIS;
    }
}
