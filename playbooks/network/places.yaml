# The directory of runtime overrides for systemd-networkd. A reboot clears it.
until_next_start: /run/systemd/system/systemd-networkd.service.d
# The backup of that directory, which the rollback restores.
copy: /var/tmp/systemd-networkd.service.d
