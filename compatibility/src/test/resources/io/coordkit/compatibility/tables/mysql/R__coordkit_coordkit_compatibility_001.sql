-- liquibase formatted sql
-- changeset coordkit:001

CREATE TABLE IF NOT EXISTS parcel (
  id INT NOT NULL,
  PRIMARY KEY (id)
);
