# The milestones of a repository in Gitea, on SQLite. The program gitea must be in the PATH.
run: gitea web -w {data} -c {data}/app.ini
ports: [3000]
ready: GET /api/healthz
refusesRoot: true
files:
  app.ini: |
    [server]
    HTTP_ADDR = {host}
    HTTP_PORT = {port}
    OFFLINE_MODE = true
    DISABLE_SSH = true
    [database]
    DB_TYPE = sqlite3
    [security]
    INSTALL_LOCK = true
    [cron.update_checker]
    ENABLED = false
prepare:
  - gitea migrate -w {data} -c {data}/app.ini
  - gitea admin user create -w {data} -c {data}/app.ini --admin --username ann --password only-for-this-example --email ann@example.test
http: { user: ann, password: only-for-this-example }
headers: { authorization: 'token {token}' }
setUp:
  - { request: POST /api/v1/users/ann/tokens, json: { name: test, scopes: [all] }, save: { token: sha1 } }
  - { request: POST /api/v1/user/repos, json: { name: plans } }
resources:
  /api/v1/repos/ann/plans/milestones: { title: a, description: b }
