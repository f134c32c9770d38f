import os

from django.db import transaction
from django.urls import path
from rest_framework import routers, serializers, viewsets
from rest_framework_simplejwt.views import TokenObtainPairView

from .models import Note


class NoteSerializer(serializers.ModelSerializer):
    class Meta:
        model = Note
        fields = '__all__'


class Notes(viewsets.ModelViewSet):
    """The stock view set. An update loads the row, and then saves all of its columns."""

    queryset = Note.objects.order_by('id')
    serializer_class = NoteSerializer


class LockedNotes(Notes):
    """An update locks the row from its load to its save."""

    @transaction.atomic
    def update(self, *args, **kwargs):
        self.queryset = Note.objects.select_for_update()
        return super().update(*args, **kwargs)


router = routers.SimpleRouter()
router.register('notes', LockedNotes if os.environ['LOCK'] == 'on' else Notes)
urlpatterns = [*router.urls, path('token/', TokenObtainPairView.as_view())]
