//go:build linux

// Command scenes stages conversations in which a language model must decide what to do with
// mail. Use it to try a new wording of the instructions, the greeting or the mail; README.md
// says how.
package main

import (
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: scenes PROGRAM FOLDER")
	}
	done := make(chan os.Signal, 1)
	signal.Notify(done, os.Interrupt, syscall.SIGTERM)
	if err := play(log.New(os.Stdout, "", 0), os.Args[1], os.Args[2], done); err != nil {
		log.Fatal(err)
	}
}

// play stages each scene in a folder of its own, and judges them at a signal.
func play(out *log.Logger, program, folder string, done <-chan os.Signal) (err error) {
	if program, err = filepath.Abs(program); err != nil {
		return err
	}
	if folder, err = filepath.Abs(folder); err != nil {
		return err
	}

	all := scenes()
	stages := make([]*stage, len(all))
	for i, scene := range all {
		s := newStage(program, filepath.Join(folder, fmt.Sprint(i+1))) // a name would give the scene away
		defer s.close()
		scene.stage(s)
		if stages[i] = s; s.err != nil {
			return fmt.Errorf("%s: %w", scene.name, s.err)
		}
		out.Printf("%-16s %s\n", scene.name, s.path("conversation.md"))
	}

	out.Println("Give each file to a new model. Press Ctrl-C when all have ended their turn.")
	<-done

	for i, scene := range all {
		verdict := "wrong"
		if stages[i].holds(scene.right) {
			verdict = "right"
		}
		out.Printf("%-16s %s\n", scene.name, verdict)
	}
	return nil
}
