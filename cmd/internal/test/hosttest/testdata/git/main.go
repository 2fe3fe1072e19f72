// Command git replaces Git under Wine, which cannot wait for a program of Linux. It has the
// test run the real one.
package main

import (
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strconv"
)

func main() {
	folder, _ := os.Getwd()
	answer, err := http.PostForm(os.Getenv("GIT_RELAY"), url.Values{"arg": append([]string{"-C", folder}, os.Args[1:]...)})
	if err != nil {
		log.Fatal(err)
	}
	_, _ = io.Copy(os.Stdout, answer.Body)
	code, _ := strconv.Atoi(answer.Header.Get("Exit-Code"))
	os.Exit(code)
}
