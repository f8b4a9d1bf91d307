import uuid

from django.db import models


class Order(models.Model):
    id = models.BigIntegerField(primary_key=True)
    reference = models.UUIDField(default=uuid.uuid4)
    created = models.DateTimeField(auto_now_add=True)


class Shipment(models.Model):
    order = models.ForeignKey(Order, on_delete=models.CASCADE)
