---
bugfixes:
  - consul_peers - taking out the server that has led waits for the election of another one, instead of saying that the majority is lost.
