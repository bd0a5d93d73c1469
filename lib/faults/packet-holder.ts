import { ARCHITECTURES } from '../base/model/architectures.ts'

const CLOCK_CALLS = ARCHITECTURES.map((one) => `${one.machine} => ${one.clockGettime}`).join(', ')

/**
 * A program that takes the packets of a netfilter queue, and lets each go on after a delay. Its
 * arguments are the queue's number and the delay in milliseconds. It prints a line once it has the
 * queue, and ends with its input.
 *
 * Not every kernel has netem, and Node.js can't open a netlink socket. The lab's nodes have Perl,
 * without Time::HiRes. The numbers are those of Linux: see `nfnetlink_queue.h`.
 */
export const PACKET_HOLDER = String.raw`
use strict;
use POSIX ();
use constant {
  AF_NETLINK => 16, SOCK_RAW => 3, NETFILTER => 12, SOL_SOCKET => 1, RCVBUFFORCE => 33,
  DONTWAIT => 64, REQUEST => 1, ACK => 4, MONOTONIC => 1,
  PACKET => 0x300, CONFIG => 0x302, VERDICT_BATCH => 0x303, VERDICT => 2, ACCEPT => 1,
  COMMAND => 1, PARAMS => 2, MAXLEN => 3, MASK => 4, FLAGS => 5, BIND => 1, COPY_META => 1, GSO => 4,
};
my ($queue, $ms) = @ARGV;
my $clock_gettime = { ${CLOCK_CALLS} }->{(POSIX::uname())[4]} or die "unknown processor\n";
socket(my $link, AF_NETLINK, SOCK_RAW, NETFILTER) or die "socket: $!\n";
setsockopt($link, SOL_SOCKET, RCVBUFFORCE, 1 << 25);

sub now {
  my $time = pack 'q2', 0, 0;
  syscall($clock_gettime, MONOTONIC, $time);
  my ($seconds, $nanos) = unpack 'q2', $time;
  $seconds + $nanos / 1e9;
}
sub attribute { pack 'S S a* x!4', 4 + length $_[1], @_ }
sub request {
  my ($type, $flags, @attributes) = @_;
  my $body = join '', pack('x2 n', $queue), @attributes;
  send($link, pack('L S S x8', 16 + length $body, $type, $flags) . $body, 0) or die "send: $!\n";
}
sub release_up_to { request(VERDICT_BATCH, REQUEST, attribute(VERDICT, pack 'N N', ACCEPT, @_)) }

request(CONFIG, REQUEST | ACK,
  attribute(COMMAND, pack 'C x3', BIND), attribute(PARAMS, pack 'x4 C', COPY_META),
  attribute(MAXLEN, pack 'N', 1 << 17), map { attribute($_, pack 'N', GSO) } MASK, FLAGS);
recv($link, my $answer, 4096, 0);
die "queue: $!\n" if ($! = -unpack 'x16 l', $answer) != 0;
syswrite STDOUT, "ready\n";

my ($watched, @held) = '';
vec($watched, $_, 1) = 1 for 0, fileno $link;
while (1) {
  my $count = select(my $readable = $watched, undef, undef, @held ? $held[0]{due} - now() : undef);
  last if $count > 0 && vec $readable, 0, 1;
  for (1 .. 256) {
    defined recv($link, my $message, 4096, DONTWAIT) or last;
    my ($type, $id) = unpack 'x4 S x18 N', $message;
    push @held, { id => $id, due => now() + $ms / 1000 } if $type == PACKET;
  }
  my ($now, $last) = now();
  $last = shift @held while @held && $held[0]{due} <= $now;
  release_up_to($last->{id}) if $last;
}
release_up_to($held[-1]{id}) if @held;
`
