package records

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
)

// The ids of mail that may not have arrived have a file for each name and conversation, which exists only while there is
// such mail. Its suffix says whether each hook must read it, so that most hooks of a turn open nothing (RCPT-6.1).
const (
	openMailSuffix     = ".open"     // some of it is unconfirmed or lost
	receivedMailSuffix = ".received" // it is kept only in case its turn fails or was off the screen
)

// savedMail is the content of such a file.
type savedMail struct {
	Name         string        `json:"name"`
	Host         string        `json:"host"`
	Conversation string        `json:"conversation"`
	Mail         receipts.Mail `json:"mail"`
}

// savedMailPrefix returns how the files of a name begin.
func savedMailPrefix(name string) string { return hash(name) + "." }

func (r *Store) savedMailPath(s *session.Session, suffix string) string {
	return r.path(savedMailFolder, savedMailPrefix(s.Name)+conversationFile(s.Host, s.Conversation)+suffix)
}

// HasOpenMail reports whether a hook within a turn must look at a conversation's saved mail. It opens no file.
func (r *Store) HasOpenMail(s *session.Session) bool {
	return exists(r.savedMailPath(s, openMailSuffix))
}

// SavedMail returns the mail of a session's conversation that may have to be repeated. It opens no file if there is none.
func (r *Store) SavedMail(s *session.Session) receipts.Mail {
	return r.readSavedMail(s, r.cachedText)
}

func (r *Store) readSavedMail(s *session.Session, read func(path string) string) receipts.Mail {
	mail := r.earlierSavedMail(s)
	for _, suffix := range []string{openMailSuffix, receivedMailSuffix} { // a killed process may have left both
		if path := r.savedMailPath(s, suffix); exists(path) {
			return append(mail, parseSavedMail(read(path)).Mail...)
		}
	}
	return mail
}

func parseSavedMail(text string) (saved savedMail) {
	if json.Unmarshal([]byte(text), &saved) != nil {
		return savedMail{} // damaged mail cannot be repeated
	}
	saved.Mail = saved.Mail.Edit(dropEarlierText)
	return saved
}

// EditSavedMail replaces the result of SavedMail. It takes a lock of the session's name, and may be called under the
// store's lock and the inbox's. edit must wait for neither.
func (r *Store) EditSavedMail(ctx context.Context, s *session.Session, edit func(receipts.Mail) receipts.Mail) error {
	own := r.path(savedMailFolder, hash(s.Name))
	return withOwnLock(ctx, own, func() error {
		saved := savedMail{Name: s.Name, Host: s.Host, Conversation: s.Conversation, Mail: edit(r.readSavedMail(s, readText))}
		path, otherPath := r.savedMailPath(s, openMailSuffix), r.savedMailPath(s, receivedMailSuffix)
		if !saved.Mail.NeedsEveryHook() {
			path, otherPath = otherPath, path
		}

		if len(saved.Mail) == 0 {
			_ = remove(path) // it may not exist
		} else if err := replaceWithDraft(path, own+draftSuffix, domain.JSON(saved)); err != nil {
			return r.WrapError(err)
		}
		r.removeEarlierSavedMail(s)
		if err := remove(otherPath); !errors.Is(err, os.ErrNotExist) {
			return r.WrapError(err)
		}
		return nil
	})
}

// WithReturnLock calls do while no other process gives the lost mail of a name back to the inbox. do may take the inbox's
// lock, and call EditSavedMail.
func (r *Store) WithReturnLock(ctx context.Context, name string, do func() error) error {
	return withOwnLock(ctx, r.path(savedMailFolder, hash(name)+"-return"), do)
}

// ConversationsWithSavedMail returns the conversations of a name, or of all names if that is empty, for which mail is
// saved. Each has only its Name, Host and Conversation.
func (r *Store) ConversationsWithSavedMail(name string) (all []*session.Session) {
	entries, _ := os.ReadDir(r.path(savedMailFolder, "")) // without the folder there are none
	for _, entry := range entries {
		file := entry.Name()
		hasMail := strings.HasSuffix(file, openMailSuffix) || strings.HasSuffix(file, receivedMailSuffix)
		if !hasMail || name != "" && !strings.HasPrefix(file, savedMailPrefix(name)) {
			continue
		}
		if saved := parseSavedMail(r.cachedText(r.path(savedMailFolder, file))); saved.Name != "" {
			all = append(all, &session.Session{Name: saved.Name, Host: saved.Host, Conversation: saved.Conversation, HasCurrentMailFiles: true})
		}
	}
	return all
}
