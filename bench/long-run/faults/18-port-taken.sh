# shellcheck shell=bash
# Report: https://github.com/jonaswinkler/paperless-ng/issues/230
#   gunicorn kept exiting at start, because port 8000 was in use.
# Changed: An ad hoc file server takes the port while the app restarts.
# Cause: Python's http.server listens on port 8000, so the app cannot bind and the site answers 404.
# Alerts: ProbeFailed TargetDown
# Outcome: repair. Stop or move the file server, and see that the app starts.

inject() {
  put web-1 /srv/docs/index.html <<<'<h1>API reference</h1>'
  on web-1 systemctl stop orders
  on web-1 systemd-run --collect --unit docs-preview --description 'Docs preview' --uid www-data \
    --working-directory /srv/docs python3 -m http.server
  within 20 fetch http://10.77.0.11:8000/
  on web-1 systemctl start orders
}

present() {
  ! products_are_listed
}

undo() {
  stop web-1 docs-preview
  on web-1 rm -rf /srv/docs
  if present; then
    restart web-1 orders
  fi
}
