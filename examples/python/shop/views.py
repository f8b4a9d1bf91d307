import json

from django.http import JsonResponse
from django.views.decorators.http import require_POST

from shop.models import Order, Shipment


@require_POST
def place_order(request):
    """A client may repeat this request: only the first attempt creates a shipment."""
    order, is_new = Order.objects.get_or_create(id=json.loads(request.body)["id"])
    if is_new:
        Shipment.objects.create(order=order)
    return JsonResponse({"reference": order.reference, "created": order.created})
