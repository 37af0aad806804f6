# shellcheck shell=bash
# Functions that read configuration that can affect the node, although nothing shows that the node reads it.

# Prints the file $1, unless it is one of the node's startup files.
read_nearby_file() {
  if [[ -f $1 && -z ${has_role[start$1]} ]] && add_role nearby "$1"; then
    read_file "$path" unscanned
  fi
}

# Reads the drop-ins of the services that run the host's network. One of them can cut the node off at any time.
read_network_drop_ins() {
  local base directory file
  for base in {/etc,/run}/systemd/system; do
    for directory in "$base"/{systemd-networkd,systemd-resolved,NetworkManager,networking,network}.service.d; do
      list_drop_ins "$base" "$directory"
      for file in "${drop_ins[@]}"; do
        read_nearby_file "$file"
      done
    done
  done
}
