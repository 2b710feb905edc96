package io.coordkit.product.facade;

class MySqlLastResourceFacadeTest extends FacadeContract {
    @Override
    Stack stack() {
        return Stack.MYSQL_LAST_RESOURCE;
    }
}
