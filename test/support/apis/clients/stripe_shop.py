"""The same shop as stripe-shop.mjs. This SDK brings its own list of certificate authorities."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import stripe

stripe.api_key = 'sk_test_umpire'
# This is the default of current versions, but not of Debian's.
stripe.max_network_retries = 2


class Shop(BaseHTTPRequestHandler):
    def route(self):
        body = self.rfile.read(int(self.headers['content-length']))
        if self.path == '/pay':
            return stripe.PaymentIntent.create(amount=int(body), currency='usd')
        event = stripe.Webhook.construct_event(body, self.headers['stripe-signature'], 'whsec_umpire')
        return stripe.PaymentIntent.capture(event.data.object.id)

    def do_POST(self):
        try:
            status, text = 200, self.route().id
        except stripe.error.StripeError as error:
            status, text = 502, str(error)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())


ThreadingHTTPServer((os.environ['HOST'], int(os.environ['PORT'])), Shop).serve_forever()
