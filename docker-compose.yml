# The order-checkout sample in containers: data in MySQL, locks on Redis. Compile it before, with samples/launch; then
#   docker compose up --build -d                        the services; order listens on 127.0.0.1:7001
#   docker compose --profile checkout up --build        the same, and a checkout that places the sample's orders
# TX=2pc takes two-phase commit instead of TCC. For locks on etcd:
#   LOCK=etcd LOCK_URI=etcd://etcd:2379 docker compose --profile etcd up --build -d
# For data in PostgreSQL:
#   DB=postgresql docker compose --profile postgresql up --build -d
# MySQL starts in any case. The services wait for it, and restart if PostgreSQL is not ready by then.

# The image is built for inventory, without which the others do not start.
x-program: &program
  image: coordkit-samples
  environment:
    COORDKIT_SECRET: ${COORDKIT_SECRET:-for-demonstration-only}
    COORDKIT_DB_PASSWORD: ${MYSQL_PASSWORD:-for-demonstration-only} # of the account "checkout", on both databases

x-stores: &stores
  mysql:
    condition: service_healthy
  redis:
    condition: service_healthy

services:
  mysql:
    image: mysql:9.7
    environment:
      MYSQL_ROOT_PASSWORD: ${MYSQL_ROOT_PASSWORD:-for-demonstration-only}
      MYSQL_USER: checkout
      MYSQL_PASSWORD: ${MYSQL_PASSWORD:-for-demonstration-only}
      MYSQL_INITDB_SKIP_TZINFO: 1
    command: [mysqld, --innodb-lock-wait-timeout=3] # a row that somebody keeps holds up no other order for long
    volumes:
      - mysql:/var/lib/mysql
      - ./samples/mysql:/docker-entrypoint-initdb.d:ro
    healthcheck:
      # By TCP, which it serves only when its databases are there.
      test: ["CMD", "bash", "-c", "echo >/dev/tcp/127.0.0.1/3306"]
      interval: 1s
      timeout: 5s
      retries: 300

  postgresql:
    image: postgres:18
    profiles: [postgresql]
    environment:
      POSTGRES_USER: checkout
      POSTGRES_PASSWORD: ${MYSQL_PASSWORD:-for-demonstration-only}
    # Two-phase commit needs prepared transactions. A locked row delays other orders for 3 s at most.
    command: [postgres, --max_prepared_transactions=100, --lock_timeout=3s]
    volumes:
      - postgresql:/var/lib/postgresql
      - ./samples/postgresql:/docker-entrypoint-initdb.d:ro
    healthcheck:
      # By TCP, which it serves only when its databases are there.
      test: ["CMD", "bash", "-c", "echo >/dev/tcp/127.0.0.1/5432"]
      interval: 1s
      timeout: 5s
      retries: 300

  redis:
    image: redis:8.8
    healthcheck:
      test: ["CMD", "redis-cli", "ping"]
      interval: 1s
      timeout: 5s
      retries: 60

  etcd:
    image: gcr.io/etcd-development/etcd:v3.5.16
    profiles: [etcd]
    command:
      - /usr/local/bin/etcd
      - --listen-client-urls=http://0.0.0.0:2379
      - --advertise-client-urls=http://etcd:2379
      - --data-dir=/var/etcd
    volumes:
      - etcd:/var/etcd # its tokens are its revisions, which must not begin again while MySQL has the fences

  inventory:
    <<: *program
    build: samples
    command:
      - io.coordkit.samples.inventory.InventoryMain
      - --bind=0.0.0.0
      - --order=order:7001
      - --tx=${TX:-tcc}
      - --lock=${LOCK:-redis}
      - --lock-uri=${LOCK_URI:-redis://redis:6379}
      - --db=${DB:-mysql}
      - --db-url=jdbc:${DB:-mysql}://${DB:-mysql}/inventory
      - --db-user=checkout
    depends_on: *stores
    restart: on-failure:5
    healthcheck: &listens
      # Each service listens only when it is ready.
      test: ["CMD", "bash", "-c", "echo >/dev/tcp/127.0.0.1/7002"]
      interval: 1s
      timeout: 5s
      retries: 120

  order:
    <<: *program
    command:
      - io.coordkit.samples.order.OrderMain
      - --bind=0.0.0.0
      - --inventory=inventory:7002
      - --tx=${TX:-tcc}
      - --lock=${LOCK:-redis}
      - --lock-uri=${LOCK_URI:-redis://redis:6379}
      - --db=${DB:-mysql}
      - --db-url=jdbc:${DB:-mysql}://${DB:-mysql}/orders
      - --db-user=checkout
    depends_on:
      <<: *stores
      inventory:
        condition: service_healthy
    restart: on-failure:5
    ports:
      - "127.0.0.1:${ORDER_PORT:-7001}:7001"
    healthcheck:
      <<: *listens
      test: ["CMD", "bash", "-c", "echo >/dev/tcp/127.0.0.1/7001"]

  checkout:
    image: coordkit-samples
    profiles: [checkout]
    command: [io.coordkit.samples.checkout.CheckoutMain, "--order=order:7001"]
    volumes:
      - ${ORDERS:-./samples/data/orders.csv}:/coordkit/data/orders.csv:ro
    depends_on:
      order:
        condition: service_healthy

volumes:
  mysql:
  postgresql:
  etcd:
