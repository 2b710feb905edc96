-- Makes tags case-sensitive in an existing id_generator, so that Order and order are different tags.
ALTER TABLE id_generator
  MODIFY biz_type VARCHAR(128) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL
