package settings

import (
	"bytes"
	"cmp"
	"slices"
)

// Switch is a request to turn a feature on, to turn it off, or to leave it unchanged.
type Switch uint8

// The values of a Switch.
const (
	Unchanged Switch = iota
	On
	Off
)

// Options says which hooks PlanInstall writes.
type Options struct {
	// Command is the command that pulls mail, as [Settings.Command] returns it.
	Command []string
	// Wake adds or removes what wakes idle sessions. If it is Unchanged, existing hooks keep their own
	// flags, and get the subscriber and the database of Command.
	Wake Switch
	// WakeFlags are flags of tundish wake, such as --every. They count only if Wake is On.
	WakeFlags []string
}

// wakeFlags returns the flags for the hooks that wake sessions. found lists the hooks that the file
// has now. ok is false if the file should have no hooks that wake.
func (o Options) wakeFlags(found []hook) (flags []string, ok bool) {
	if o.Wake != Unchanged {
		return o.WakeFlags, o.Wake == On
	}
	i := slices.IndexFunc(found, hook.wakes)
	if i < 0 {
		return nil, false
	}
	return wakeFlagsOf(found[i].words), true
}

// PlanInstall plans how to put the hooks into the host's files (SETUP-1). The change of the file of hooks
// comes first. If a file cannot be used, the error names line and column.
func (s Settings) PlanInstall(p Place, options Options) ([]*Change, error) {
	first, err := s.planFile(s.hookFile, p, options)
	if err != nil {
		return nil, err
	}
	changes, err := s.planCompanion(p, options, []*Change{first})
	if err != nil {
		return nil, err
	}

	// The first of wakeFiles is tundish's own script. If it is not installed, any setting in the
	// other files was made by the user, and must stay.
	if options.Wake == Off && len(s.wakeFiles) > 0 && s.hasEntries(s.wakeFiles[0], p) {
		return s.planWakeFilesRemoval(p, changes)
	}
	if options.Wake == Off {
		options.Wake = Unchanged
	}
	for _, m := range s.wakeFiles {
		if m.isHostsCopy || options.Wake != On && !s.hasEntries(m, p) {
			continue
		}
		c, err := s.planFile(m, p, options)
		if err != nil {
			return nil, err
		}
		changes = append(changes, c)
	}
	return changes, nil
}

// planFile plans the installation in one file.
func (s Settings) planFile(m managedFile, p Place, options Options) (*Change, error) {
	f, found, err := s.read(m, p)
	if err != nil {
		return nil, err
	}
	editor := m.editorAt(p)
	after, err := editor.set(f.text, options)
	if err != nil {
		return nil, unusableFileError(f.path, err)
	}

	c := &Change{Path: f.path, file: f, after: after, mode: fileMode(p, f, m.private)}
	if len(found) > 0 && Subscriber(found[0].words) != Subscriber(options.Command) {
		c.EarlierSubscriber = Subscriber(found[0].words)
	}
	waiters := slices.DeleteFunc(slices.Clone(found), func(installed hook) bool { return !installed.wakes() })
	if options.Wake == Off && m.reorderNote != "" && othersFollow(waiters) {
		c.Notes = append(c.Notes, m.reorderNote)
	}
	if m.private {
		c.WhyPrivate = s.Title + " refuses a file that others may read or write"
	}
	// Only a file without hooks of tundish is worth keeping as the original (SETUP-4).
	if f.exists && len(found) == 0 && !bytes.Equal(after, f.text) {
		c.writesBackup, c.Backup = true, f.originalPath()
	}
	return c, c.planEditedCopy(editor)
}

// planEditedCopy plans a copy of the file if the change would lose edits by hand in tundish's own entries
// (SETUP-4).
func (c *Change) planEditedCopy(e editor) (err error) {
	if c.file.exists && e.loses(c.file.text, c.after) {
		c.EditedCopy, err = c.file.editedCopyPath()
	}
	return err
}

// PlanRemoval plans how to take out the hooks, what wakes idle sessions, and what --allow has added (SETUP-5).
// The change of the file of hooks comes first.
func (s Settings) PlanRemoval(p Place) ([]*Change, error) {
	changes, err := s.PlanDisallow(p, nil)
	if err != nil {
		return nil, err
	}
	var permissions *Change // if they are in the same file as the hooks
	if i := slices.IndexFunc(changes, func(c *Change) bool { return c.Path == s.Path(p) }); i >= 0 {
		permissions = changes[i]
		changes = slices.Delete(changes, i, i+1)
	}
	c, err := s.planFileRemoval(s.hookFile, p, permissions)
	if err != nil {
		return nil, err
	}
	if changes, err = s.planCompanionRemoval(p, slices.Insert(changes, 0, c)); err != nil {
		return nil, err
	}
	return s.planWakeFilesRemoval(p, changes)
}

// planWakeFilesRemoval appends the changes that take tundish out of the host's wakeFiles.
func (s Settings) planWakeFilesRemoval(p Place, changes []*Change) ([]*Change, error) {
	for _, m := range slices.Backward(s.wakeFiles) {
		if !s.hasEntries(m, p) {
			continue
		}
		c, err := s.planFileRemoval(m, p, nil)
		if err != nil {
			return nil, err
		}
		changes = append(changes, c)
	}
	return changes, nil
}

// HasUnfinishedRemoval reports whether a command has ended while the file of hooks was the same as its backup, so
// that only the backup is left to remove (SETUP-4.7).
func (s Settings) HasUnfinishedRemoval(p Place) bool {
	if s.Path(p) == "" {
		return false
	}
	f, _ := readFile(s.Path(p)) // a file that cannot be read counts as missing
	original, _ := readFile(f.originalPath())
	return f.isPutBackFrom(original)
}

// planFileRemoval plans how to remove tundish's entries from one file. If a change of that file is
// already planned, pass it as earlier, and it is extended. Otherwise pass nil.
func (s Settings) planFileRemoval(m managedFile, p Place, earlier *Change) (*Change, error) {
	f, found, err := s.read(m, p)
	if err != nil {
		return nil, err
	}
	original, err := readFile(f.originalPath())
	if err != nil {
		return nil, err
	}

	c := cmp.Or(earlier, &Change{Path: f.path, file: f, after: f.text, mode: f.mode})
	c.Undoes = true
	if len(found) == 0 {
		if earlier == nil && f.isPutBackFrom(original) {
			c.Backup, c.after = f.originalPath(), original.text
			c.removesBackup = bytes.Equal(original.text, f.text)
			c.restoresBackup = !c.removesBackup
		}
		return c, nil
	}

	if m.reorderNote != "" && othersFollow(found) {
		c.Notes = append(c.Notes, m.reorderNote)
	}
	for _, installed := range found {
		if who := s.subscriberOf(installed.words); installed.words != nil && !slices.Contains(c.Subscribers, who) {
			c.Subscribers = append(c.Subscribers, who)
		}
	}
	c.Flags = globalFlags(pullHooks(found)[0].words)

	editor := m.editorAt(p)
	if c.after, err = withoutHooks(editor, c.after, found, original); err != nil {
		return nil, unusableFileError(f.path, err)
	}
	switch {
	case original.exists && bytes.Equal(c.after, original.text):
		c.restoresBackup, c.Backup = true, f.originalPath()
		c.after, c.mode = original.text, original.mode
	case original.exists:
		c.KeptBackup = f.originalPath()
	}
	c.setText(c.after)
	return c, c.planEditedCopy(editor)
}

// withoutHooks returns text without the hooks in found. original is the backup from before init. If
// installing the same hooks into the backup reproduces text, nothing else has changed, and it
// returns the backup byte for byte.
func withoutHooks(e editor, text []byte, found []hook, original file) ([]byte, error) {
	installed := Options{Command: withoutEvent(pullHooks(found)[0].words)}
	if flags, ok := installed.wakeFlags(found); ok {
		installed.Wake, installed.WakeFlags = On, flags
	}
	if again, err := e.set(original.text, installed); original.exists && err == nil && bytes.Equal(again, text) {
		return original.text, nil
	}
	return e.unset(text, original.text)
}
