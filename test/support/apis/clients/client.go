// Calls the API once with Go's default settings.
package main

import (
	"io"
	"log"
	"net/http"
)

func main() {
	response, err := http.Get("https://api.bank.example/greetings/go")
	if err != nil {
		log.Fatal(err)
	}
	body, err := io.ReadAll(response.Body)
	if string(body) != "Hello, go" {
		log.Fatal(string(body), err)
	}
}
