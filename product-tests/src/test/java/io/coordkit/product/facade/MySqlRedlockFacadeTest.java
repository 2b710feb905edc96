package io.coordkit.product.facade;

class MySqlRedlockFacadeTest extends FacadeContract {
    @Override
    Stack stack() {
        return Stack.MYSQL_REDLOCK;
    }
}
