# Summarises the output of `ip -o address` and `ss -tne`. The listeners must come before the connections. It prints:
#   address ADDRESS              for an address of the host
#   listen ADDRESS:PORT CGROUP   for a listener
#   out ADDRESS:PORT CGROUP      for the far end of a connection that the host made
#   in ADDRESS:PORT CLIENT       for a connection that the host accepted and has closed
#
# Input:
#   own   Medic's cgroup, whose connections are left out.

# Prints a line once, and at most 1,000 lines for each socket state.
function show(line) {
  if (!(line in seen) && count[$1]++ < 1000) {
    seen[line]
    print line
  }
}

$1 ~ /^[0-9]+:$/ {
  sub(/\/.*/, "", $4)
  print "address", $4
  next
}

{
  port = $4
  sub(/.*:/, "", port)
  # Linux 5.9 and later name a socket's cgroup.
  group = match($0, / cgroup:[^ ]+/) ? substr($0, RSTART + 8, RLENGTH - 8) : ""
}

$1 == "LISTEN" {
  listens[port]
  show("listen " $4 " " group)
  next
}

$1 == "State" || $1 ~ /^SYN/ || (group != "" && group == own) {
  next
}

!(port in listens) {
  show("out " $5 " " group)
  next
}

# A closed connection stays listed for a minute, with no owner, on the side that closed it first.
$1 == "TIME-WAIT" {
  sub(/:[0-9]+$/, "", $5)
  show("in " $4 " " $5)
}
