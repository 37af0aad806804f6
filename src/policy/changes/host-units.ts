/** Units without which the host, its logins or its containers do not work. */
export const ESSENTIAL_UNIT = /^(sshd?|dropbear|systemd|dbus|polkit|user|getty|init|rescue|emergency)([-@.]|$)/;
export const CONTAINER_ENGINE = /^(docker|containerd|podman|crio|kubelet)\./;
/** Essential units that a plan may start, because starting them only makes a service available, such as SSH or DNS. */
export const STARTABLE_UNIT = /^(sshd?|systemd-(networkd|resolved|timesyncd|journald))\./;

/** Units on which logging in to a host depends. */
export const NETWORK_UNIT =
  /^(sshd?|dropbear|network(ing)?|NetworkManager|systemd-(networkd|resolved)|firewalld|ufw|nftables|ip6?tables|netfilter-persistent|fail2ban|wg-quick|openvpn|tailscaled|dhcpcd|sssd|nscd)\b/;
