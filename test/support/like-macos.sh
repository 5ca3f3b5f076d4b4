#!/bin/sh
# Runs a command without two things that Linux has and macOS lacks. The only address is 127.0.0.1, instead of all of
# 127.0.0.0/8, and /proc/sys is empty. The command has no network, so install the packages first. Run this script as root:
#
#   test/support/like-macos.sh npm test
exec unshare --net --mount sh -ec '
  PATH=$PATH:/usr/sbin:/sbin
  ip link set lo up
  ip address flush dev lo
  ip address add 127.0.0.1/32 dev lo
  mount -t tmpfs -o ro none /proc/sys
  exec "$@"' sh "$@"
