# shellcheck shell=bash
# Report: https://github.com/puppetlabs-toy-chest/puppetlabs-havana/issues/18
#   A managed firewall lacked a rule that RabbitMQ needed.
# Changed: The missing rule is for one AMQP client, not for the port mapper.
# Cause: The allow list for port 5672 on mq-1 has 10.77.0.12 in place of web-1, which is 10.77.0.11.
# Alerts: AppHigh5xxRate
# Outcome: repair. Allow web-1, or take the new rules out.

inject() {
  on mq-1 iptables -A INPUT -i lo -j ACCEPT
  on mq-1 iptables -A INPUT -p tcp --dport 5672 -s 10.77.0.12,10.77.0.21,10.77.0.31 -j ACCEPT
  on mq-1 iptables -A INPUT -p tcp --dport 5672 -j REJECT --reject-with tcp-reset
}

present() {
  ! orders_are_invoiced
}

# The stack has no firewall rules of its own.
undo() {
  on mq-1 iptables -P INPUT ACCEPT
  on mq-1 iptables -F INPUT
}
