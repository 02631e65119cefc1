"""Django's admin site with the user ann, and views that are conditional, slow or broken."""
import collections
import secrets
import socket
import time

from django.conf import settings
from django.contrib import admin, auth
from django.contrib.staticfiles.handlers import StaticFilesHandler
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse, JsonResponse, StreamingHttpResponse
from django.urls import path
from django.views.decorators.http import etag

processors = ["django.template.context_processors.request"] + [f"django.contrib.{name}.context_processors.{name}" for name in ("auth", "messages")]
settings.configure(
    SECRET_KEY=secrets.token_hex(),
    SECURE_PROXY_SSL_HEADER=("HTTP_X_FORWARDED_PROTO", "https"),
    ALLOWED_HOSTS=["localhost", "127.0.0.1"],
    ROOT_URLCONF=__name__,
    STATIC_URL="/static/",
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db", "OPTIONS": {"transaction_mode": "IMMEDIATE", "timeout": 60}}},
    INSTALLED_APPS=[f"django.contrib.{name}" for name in ("admin", "auth", "contenttypes", "sessions", "messages", "staticfiles")],
    MIDDLEWARE=[
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
    ],
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True, "OPTIONS": {"context_processors": processors}}],
)
application = StaticFilesHandler(get_wsgi_application())
calls = collections.Counter()


@etag(lambda request: "v1")
def document(request):
    return JsonResponse({"text": "x" * 900})


def count(request, action, key):
    calls[key] += 1
    if action == "slow":
        time.sleep(12)
    if action == "crash":
        request.META["gunicorn.socket"].shutdown(socket.SHUT_RDWR)
    return HttpResponse(calls[key])


def echo(request):
    def slowly(body):
        for start in range(0, len(body), 2**20):
            time.sleep(1)
            yield body[start : start + 2**20]

    return StreamingHttpResponse(slowly(request.read()), content_type="application/octet-stream")


urlpatterns = [path("admin/", admin.site.urls), path("document", document), path("echo", echo), path("<action>/<key>", count)]
call_command("migrate", verbosity=0)
auth.get_user_model().objects.create_superuser("ann", password="ann")
