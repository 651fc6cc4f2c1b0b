CREATE DATABASE receiver;
\connect receiver
CREATE TABLE effects (key text PRIMARY KEY, path text, prompt text, response text, deliveries int DEFAULT 1);
