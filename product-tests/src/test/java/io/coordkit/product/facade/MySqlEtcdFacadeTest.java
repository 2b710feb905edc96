package io.coordkit.product.facade;

class MySqlEtcdFacadeTest extends FacadeContract {
    @Override
    Stack stack() {
        return Stack.MYSQL_ETCD;
    }
}
