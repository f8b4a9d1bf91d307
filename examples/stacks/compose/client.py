"""One client of Umpire. It reads a request on each line, and answers each with one line of JSON."""
import http.client
import json
import sys


def invoke(node, request):
    connection = http.client.HTTPConnection(node["host"], node["ports"]["client"])
    try:
        if request["f"] == "write":
            connection.request("PUT", "/" + request["key"], json.dumps(request["value"]))
        else:
            connection.request("GET", "/" + request["key"])
        response = connection.getresponse()
        text = response.read().decode()
    except ConnectionRefusedError:
        return {"type": "fail", "error": "ECONNREFUSED"}  # It certainly did not happen.
    except (OSError, http.client.HTTPException) as error:
        return {"type": "info", "error": str(error)}  # It may have happened.
    if response.status == 200:
        return {"type": "ok", "value": json.loads(text)}
    return {"type": "fail" if response.status == 421 else "info", "error": text}


for line in sys.stdin:
    request = json.loads(line)
    if request["type"] == "open":
        node, answer = request["node"], {"type": "ok"}
    else:
        answer = invoke(node, request)
    print(json.dumps(answer), flush=True)
