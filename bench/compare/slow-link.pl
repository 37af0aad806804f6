# Holds the IPv4 packets of a netfilter queue as a slow link would, because many kernels lack netem.
# Each direction between two addresses is a link of its own. Exits when its standard input closes.
#
#     perl slow-link.pl QUEUE ONE_WAY_MS BITS_PER_SECOND
use strict;
use List::Util qw(max);
use Time::HiRes qw(time);

my ($queue, $delay_ms, $rate) = @ARGV;
# The same buffer as in the fault `bandwidth_cap`. A packet that finds it full is dropped.
my $buffer_bytes = 15000;
my ($PACKET, $VERDICT, $CONFIG) = map { 3 << 8 | $_ } 0 .. 2;
my ($HEADER, $PAYLOAD, $DROP, $ACCEPT) = (1, 10, 0, 1);

socket(my $kernel, 16, 3, 12) or die "socket: $!";
bind($kernel, pack('S S L L', 16, 0, 0, 0)) or die "bind: $!";
setsockopt($kernel, 1, 33, 1 << 24) or die "SO_RCVBUFFORCE: $!";

sub tell_kernel {
  my ($type, $attribute, $data) = @_;
  my $body = pack('C C n S S a* x!4', 0, 0, $queue, 4 + length $data, $attribute, $data);
  send($kernel, pack('L S S L L', 16 + length $body, $type, 1, 0, 0) . $body, 0) or die "send: $!";
}
sub decide { tell_kernel($VERDICT, 2, pack('N N', @_)) }

my (@held, %busy_until);
sub hold {
  my ($message) = @_;
  my %attributes;
  for (my $at = 20; $at < length $message;) {
    my ($length, $type) = unpack("x$at S S", $message);
    $attributes{$type} = substr($message, $at + 4, $length - 4);
    $at += ($length + 3) & ~3;
  }
  my $id = unpack('N', $attributes{$HEADER});
  my ($bytes, $addresses) = unpack('x2 n x8 a8', $attributes{$PAYLOAD});
  my $start = max(time, $busy_until{$addresses});
  return decide($DROP, $id) if ($start - time) * $rate / 8 > $buffer_bytes;
  $busy_until{$addresses} = $start + 8 * $bytes / $rate;
  @held = sort { $a->[0] <=> $b->[0] } @held, [$busy_until{$addresses} + $delay_ms / 1000, $id];
}

# Bind to the queue, ask for each packet's IP header, and let up to 8192 packets wait.
tell_kernel($CONFIG, 1, pack('C C n', 1, 0, 0));
tell_kernel($CONFIG, 2, pack('N C', 20, 2));
tell_kernel($CONFIG, 3, pack('N', 8192));
while (1) {
  my $readable = '';
  vec($readable, $_, 1) = 1 for 0, fileno($kernel);
  if (select($readable, undef, undef, @held ? max(0, $held[0][0] - time) : undef) > 0) {
    exit if vec($readable, 0, 1);
    recv($kernel, my $message, 65536, 0);
    hold($message) if unpack('x4 S', $message) == $PACKET;
  }
  decide($ACCEPT, shift(@held)->[1]) while @held && $held[0][0] <= time;
}
