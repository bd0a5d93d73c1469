#!/bin/sh
echo "The lab's image of this name has Patroni, but not Spilo's scripts. Name another tag of Spilo, or load the real image: docs/lab.md." >&2
exit 1
