-- Copies the tags of Leaf's table to the classic table, on MySQL, MariaDB and H2. Stop all Leaf servers first and do not
-- start them again, because ids would repeat if both tables were used. Leaf's max_id is the next id, and the classic max_id
-- is the last one. Existing tags of the classic table do not change.
INSERT INTO id_generator (biz_type, max_id, step, version)
SELECT biz_tag, max_id - 1, step, 0 FROM leaf_alloc
WHERE biz_tag NOT IN (SELECT biz_type FROM id_generator)
