# Django REST Framework on PostgreSQL. On Debian, install postgresql, gunicorn, python3-psycopg2 and
# python3-djangorestframework-simplejwt. The application is settings.py, notes/models.py and notes/api.py.
settings:
  lock: { default: 'off', choices: ['off', 'on'], doc: Whether an update locks its row. }
roles:
  db: { use: postgres }
  api:
    after: [db]
    ports: [8000]
    environment:
      PYTHONPATH: '{dir}'
      PYTHONDONTWRITEBYTECODE: '1'
      DJANGO_SETTINGS_MODULE: settings
      DB_HOST: '{db.host}'
      LOCK: '{settings.lock}'
    prepare: ['/usr/bin/python3 {dir}/notes/install.py']
    run: gunicorn django.core.wsgi:get_wsgi_application() --bind {host}:{port} --threads 4
clientRole: api
login: { request: POST /token/, json: { username: ann, password: only-for-this-example } }
resources:
  /notes/: { title: a, text: b }
