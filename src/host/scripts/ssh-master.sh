# shellcheck shell=bash
# Runs on Medic's own machine. It holds a shared SSH connection open until Medic closes standard input. Standard output
# ends with the connection.
#
# Inputs:
#   show_config   The command line that prints the host's SSH configuration.
#   connect       The command line that opens the connection.
#   folder        The private folder that holds the connection's socket.
#   end_mark      A file in it, which is created when the connection has ended.
declare show_config connect folder end_mark

# Connects, unless the user's SSH configuration shares connections itself.
hold_connection() {
  if ! eval "$show_config" < /dev/null | grep -q '^controlpath '; then
    eval "$connect"
  fi
  : > "$end_mark"
  # Keep the folder until standard input closes, even if ssh exits early. If it were removed sooner, another user could
  # recreate it and put their own socket in it.
  exec cat > /dev/null
}

cat <&0 | hold_connection &
exec > /dev/null
wait
rm -r -- "$folder"
