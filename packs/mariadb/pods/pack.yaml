description: What differs from MySQL in a pod of the official image
params:
  client: mariadb -uroot
snippets:
  logins: (select user, host, {{pack.mariadbAccounts}}) logins
