"""Creates the tables and the user. A node that has lost its disk runs this script again."""
import django
from django.contrib.auth import get_user_model
from django.core.management import call_command

django.setup()
call_command('migrate', run_syncdb=True)
users = get_user_model().objects
if not users.exists():
    users.create_user('ann', password='only-for-this-example')
