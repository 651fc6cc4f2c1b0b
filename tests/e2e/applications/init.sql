CREATE EXTENSION IF NOT EXISTS pg_trgm;
CREATE TABLE created_by (step text);
INSERT INTO created_by VALUES ('init.sql');
