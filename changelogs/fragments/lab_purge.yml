---
bugfixes:
  - lab - ``make lab-down PURGE=1`` failed when it came to an image before one that was made from it.
