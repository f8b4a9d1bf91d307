// One client of Umpire, as in client.py. Build it with: go build client.go
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"syscall"
)

type request struct {
	Type, F, Key string
	Value        json.RawMessage
	Node         struct{ Dial map[string]string }
}

type answer map[string]any

func invoke(address string, asked request) answer {
	method := map[string]string{"read": "GET", "write": "PUT"}[asked.F]
	call, _ := http.NewRequest(method, "http://"+address+"/"+asked.Key, bytes.NewReader(asked.Value))
	response, err := http.DefaultClient.Do(call)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return answer{"type": "fail", "error": "ECONNREFUSED"} // It certainly did not happen.
	}
	if err != nil {
		return answer{"type": "info", "error": err.Error()} // It may have happened.
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode == 200 {
		return answer{"type": "ok", "value": json.RawMessage(body)}
	}
	if response.StatusCode == 421 {
		return answer{"type": "fail", "error": string(body)}
	}
	return answer{"type": "info", "error": string(body)}
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var address string
	for asked := (request{}); input.Decode(&asked) == nil; asked = (request{}) {
		if asked.Type == "open" {
			address = asked.Node.Dial["client"]
			output.Encode(answer{"type": "ok"})
		} else {
			output.Encode(invoke(address, asked))
		}
	}
}
