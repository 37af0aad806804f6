/**
 * Perl program that delays the packets in a netfilter queue, which it accesses over raw netlink. It uses only the POSIX
 * module, so it runs on the minimal Perl in every Debian install.
 */
export const DELAY_PROGRAM = String.raw`use strict;
use POSIX ();
my ($queue, $ms) = @ARGV;
my ($packet, undef, $config, $let_go) = map { 3 << 8 | $_ } 0 .. 3;
socket(my $kernel, 16, 3, 12) or die "socket: $!";
bind($kernel, pack('S S L L', 16, 0, 0, 0)) or die "bind: $!";
sub order {
  my ($type, $attribute, $data) = @_;
  my $body = pack('C C n S S', 0, 0, $queue, 4 + length $data, $attribute) . $data . "\0" x (-length($data) & 3);
  send($kernel, pack('L S S L L', 16 + length $body, $type, 1, 0, 0) . $body, 0) or die "send: $!";
}
order($config, 1, pack('C C n', 1, 0, 0));
order($config, 2, pack('N C', 0, 1));
order($config, 3, pack('N', 8192));
my $tick = 1000 / POSIX::sysconf(POSIX::_SC_CLK_TCK());
sub now { $tick * (POSIX::times())[0] }
my @held;
while (1) {
  my $wait = @held ? ($held[0][0] - now()) / 1000 : undef;
  vec(my $readable = '', fileno($kernel), 1) = 1;
  if (select($readable, undef, undef, defined $wait && $wait < 0 ? 0 : $wait) > 0) {
    recv($kernel, my $message, 65536, 0);
    my ($type) = unpack('x4 S', $message);
    push @held, [now() + $ms, unpack('x24 N', $message)] if $type == $packet;
  }
  my $due;
  $due = shift(@held)->[1] while @held && $held[0][0] <= now();
  order($let_go, 2, pack('N N', 1, $due)) if defined $due;
}
`;

const FILE = '/usr/local/sbin/packet-check';
const UNIT = 'packet-check';
const RULE = 'OUTPUT -o host0 -j NFQUEUE --queue-num 7 --queue-bypass';

/**
 * Shell scripts that start, stop and detect a simulated slow traffic inspector. An iptables rule passes each outgoing
 * packet to a Perl program, which delays it by `ms`. Deleting the rule is enough to end the delay.
 */
export const packetCheck = {
  start: (ms: number): string =>
    `cat > ${FILE} <<'END' &&\n${DELAY_PROGRAM}END
systemd-run --quiet --unit=${UNIT} perl ${FILE} 7 ${ms} && iptables -w -I ${RULE}`,
  end: [
    `iptables -w -D ${RULE} 2>/dev/null`,
    `systemctl stop ${UNIT} 2>/dev/null`,
    `systemctl reset-failed ${UNIT} 2>/dev/null`,
    `rm -f ${FILE}; true`,
  ].join('; '),
  look: `iptables -w -C ${RULE} 2>/dev/null && echo there; true`,
} as const;
