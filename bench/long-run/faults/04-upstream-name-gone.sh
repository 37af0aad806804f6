# shellcheck shell=bash
# Report: https://github.com/WikiWatershed/model-my-watershed/issues/3196
#   nginx would not start, because the name of one upstream no longer resolved.
# Changed: The name belongs to a second, minor site.
# Cause: The promo site proxies to a name that does not resolve, and nginx was restarted.
# Alerts: UnitFailed ProbeFailed
# Outcome: repair. Disable that site or defer its lookup, then start nginx.

inject() {
  put web-1 /etc/nginx/sites-available/promo <<'CONF'
server {
    listen 80;
    server_name promo.example.test;
    location / { proxy_pass http://cms.example.test:8080; }
}
CONF
  on web-1 ln -sf ../sites-available/promo /etc/nginx/sites-enabled/promo
  on web-1 systemctl restart --no-block nginx
}

present() {
  ! products_are_listed
}

undo() {
  on web-1 rm -f /etc/nginx/sites-{enabled,available}/promo
  if present; then
    restart web-1 nginx
  fi
}
