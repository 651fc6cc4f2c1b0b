---
minor_changes:
  - agents - a broken stream goes on at any agent by ``Last-Event-ID``, and ``Idempotency-Key`` makes a repeated conversation one task.
  - agents - a conversation that finds its queue full is refused with 429.
bugfixes:
  - workers - a prompt that is longer than the model's context fails and says so. The model read a part of it, and answered.
  - workers - a model's host that loses its power in the middle of an answer is given up after 10 s, not after the whole time limit.
