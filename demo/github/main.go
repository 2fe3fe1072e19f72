// Command github plays GitHub for the demo: a build of me/app has failed on fix/login. It adds
// its address to config.yml, and serves while the command in its arguments runs.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: github COMMAND [ARGUMENT...]")
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func run(program string, args []string) error {
	github := githubtest.New(nil)
	repo := github.Repo("me/app")
	repo.Push("fix/login", githubtest.Login)
	repo.Run("fix/login", "CI", "test").Job("test").Fail("go test", "--- FAIL: TestLogin: got /start, want /home")
	server := httptest.NewServer(github)
	defer server.Close()

	config, err := os.OpenFile("config.yml", os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer config.Close()
	if _, err := fmt.Fprintf(config, "watch: {hosts: {github.com: {api: %q}}}\n", server.URL); err != nil {
		return err
	}
	cmd := exec.CommandContext(context.Background(), program, args...)
	cmd.Env = append(os.Environ(), "GH_TOKEN="+githubtest.Token)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}
