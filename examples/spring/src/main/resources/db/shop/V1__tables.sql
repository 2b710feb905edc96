CREATE TABLE product (sku VARCHAR(40) PRIMARY KEY, price BIGINT NOT NULL);
CREATE TABLE purchase (
    id BIGINT PRIMARY KEY,
    sku VARCHAR(40) NOT NULL,
    quantity INT NOT NULL,
    total BIGINT NOT NULL,
    confirmed BOOLEAN NOT NULL,
    packed BOOLEAN NOT NULL,
    mails INT NOT NULL
);
INSERT INTO product VALUES ('tea', 450), ('teapot', 2900);
