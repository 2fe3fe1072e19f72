package settings

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/domain"
)

// grant is one setting that --allow adds so that agents can answer. If it has no Key, its Element
// is plain text to append to the file.
type grant struct {
	edit.Addition
	Created bool `json:"created,omitempty"` // init created the file when it added this grant
}

// receipt records what init --allow has added in one place, so that --remove can remove exactly
// that. The settings themselves do not show who wrote them, and those that the user wrote must stay
// (SES-1).
type receipt struct {
	Inbox
	Grants []grant `json:"grants"`
	Home   string  `json:"home,omitempty"` // tells apart machines that share the settings; empty before 0.3.0
}

// madeOnThisMachine reports whether init wrote the receipt on this machine, rather than on another
// that shares the settings, such as a container. For an old receipt without Home, it guesses from
// whether the database's folder exists here or lies in this home folder.
func (r receipt) madeOnThisMachine(p Place) bool {
	if r.Home != "" {
		return Within(r.Home, p.Home) && Within(p.Home, r.Home)
	}
	if r.Folder == "" || r.Flags != nil { // then nothing in it depends on the home folder
		return true
	}
	_, err := os.Stat(r.Folder)
	return err == nil || Within(r.Folder, p.Home)
}

// receipts is the content of a host's file of receipts. The first receipt for a place has the key
// that receiptScope returns. If other machines share the file, their keys are that key followed by
// " at " and their home folder.
type receipts map[string]receipt

// partition returns the key of this machine's receipt for a place, which need not exist yet, and the grants
// that other machines have in that place.
func (all receipts) partition(p Place) (own string, others []grant) {
	own = p.receiptScope()
	if _, taken := all[own]; taken {
		own += " at " + p.Home
	}
	for key, r := range all {
		if key != p.receiptScope() && key != p.receiptScope()+" at "+r.Home {
			continue
		}
		if r.madeOnThisMachine(p) {
			own = key
		} else {
			others = append(others, r.Grants...)
		}
	}
	return own, others
}

// receipt returns this machine's receipt for a place.
func (s Settings) receipt(p Place) (r receipt, ok bool) {
	all := s.receipts(p)
	key, _ := all.partition(p)
	r, ok = all[key]
	return r, ok
}

// receiptScope names a place in the keys of receipts.
func (p Place) receiptScope() string {
	if p.Project {
		return p.Folder
	}
	return "user"
}

// receiptPath returns the file of receipts. It is in the user's folder even for a project, because a
// sandbox can write in the project.
func (s Settings) receiptPath(p Place) string {
	return filepath.Join(s.userFolder(p), "tundish-allowed.json")
}

// receipts returns the records of which permissions init has granted in this host. A missing or
// damaged file counts as none here; planGrants reports the damage before it changes anything.
func (s Settings) receipts(p Place) (all receipts) {
	if s.permissions.grants != nil {
		f, _ := readFile(s.receiptPath(p))
		_ = json.Unmarshal(f.text, &all)
	}
	return all
}

func (s Settings) grantFile(p Place, g grant) string {
	settings, servers := s.permissions.files(p)
	if g.Table != nil {
		return servers
	}
	return settings
}

// planGrants extends changes so that this machine's grants in a place are exactly those in wanted.
// A grant that another machine also has stays until both machines have removed it. The last change
// that it returns updates the file of receipts.
func (s Settings) planGrants(p Place, changes []*Change, in Inbox, wanted []grant) ([]*Change, error) {
	if !s.CanAllow(p) {
		return changes, nil
	}

	f, all, err := s.readReceiptsForChange(p)
	if err != nil {
		return nil, err
	}

	d := &draft{host: s, place: p, changes: changes}
	var notes []string
	key, others := all.partition(p)
	granted := all[key].Grants
	if slices.ContainsFunc(granted, func(g grant) bool { return !slices.ContainsFunc(wanted, g.same) }) {
		for _, g := range slices.Backward(granted) {
			if !slices.ContainsFunc(others, g.same) {
				d.edit(g, g.remove)
			}
		}
		granted = nil
	}

	for _, g := range wanted {
		switch added := d.edit(g, g.add); {
		case slices.ContainsFunc(granted, g.same):
		case added, slices.ContainsFunc(others, g.same):
			g.adoptEarlierState(others)
			granted = append(granted, g)
		case g.Table != nil:
			notes = append(notes, "your own "+strings.Join(g.Key, ".")+" stays; for the names of sessions it needs "+g.Value())
		}
	}

	if wanted == nil && others != nil {
		notes = append(notes, "what --allow added to "+s.grantFile(p, grant{})+" on another machine or in a container stays; take it back there")
	} else if wanted == nil && !s.Allowed(p) && s.hasAllRules(p, Inbox{Flags: s.Check(p, Expected{}).Flags}) {
		notes = append(notes, "the rules for tundish in "+s.grantFile(p, grant{})+" stay, since init did not add them on this machine")
	}

	if !s.Sandboxed() {
		in.Folder = ""
	}
	if wanted == nil {
		delete(all, key)
	} else {
		all[key] = receipt{in, granted, p.Home}
	}

	record := &Change{Path: f.path, IsRecord: true, Notes: notes, file: f, mode: fileMode(Place{}, f, false)}
	if len(all) > 0 {
		record.setText([]byte(domain.JSON(all) + "\n"))
	} else {
		record.setText(nil)
	}
	return append(d.changes, record), d.err
}

// readReceiptsForChange returns the file of receipts and its content. It refuses a damaged file.
func (s Settings) readReceiptsForChange(p Place) (file, receipts, error) {
	f, err := readFile(s.receiptPath(p))
	if err != nil {
		return f, nil, err
	}

	all := receipts{}
	if f.exists {
		err = json.Unmarshal(f.text, &all)
	}
	if err != nil || all == nil { // the JSON value null makes it nil
		return f, nil, &domain.Error{Code: domain.Invalid, Text: f.path + " is damaged", Err: err, Remedy: "delete it; --remove then leaves what --allow has added"}
	}
	return f, all, nil
}

// draft collects edits, in one Change for each file. After the first error it ignores further edits.
type draft struct {
	host    Settings
	place   Place
	changes []*Change
	err     error
}

// edit replaces the planned text of a grant's file with the result of do. It reports whether the text has
// changed.
func (d *draft) edit(g grant, do func(*Change) ([]byte, error)) bool {
	if d.err != nil {
		return false
	}

	path := d.host.grantFile(d.place, g)
	i := slices.IndexFunc(d.changes, func(c *Change) bool { return c.Path == path })
	if i < 0 {
		f, err := readFile(path)
		if err != nil {
			d.err = err
			return false
		}
		i, d.changes = len(d.changes), append(d.changes, &Change{Path: path, file: f, after: f.text, mode: fileMode(d.place, f, false)})
	}

	c := d.changes[i]
	text, err := do(c)
	if err != nil {
		d.err = unusableFileError(path, err)
		return false
	}

	changed := !bytes.Equal(text, c.after)
	c.setText(text)
	return changed
}

func (g *grant) same(other grant) bool {
	return slices.Equal(g.Key, other.Key) && g.Value() == other.Value()
}

// adoptEarlierState copies from other machines' grants their record of what was at the same key
// before any of them added to it. Whichever machine removes its grants last can then restore that
// state.
func (g *grant) adoptEarlierState(others []grant) {
	for _, other := range others {
		if slices.Equal(g.Key, other.Key) {
			g.ExistingDepth, g.Space, g.Created = min(g.ExistingDepth, other.ExistingDepth), cmp.Or(g.Space, other.Space), g.Created || other.Created
		}
	}
}

func (g *grant) add(c *Change) ([]byte, error) {
	g.Created = c.after == nil
	switch {
	case g.Key == nil && bytes.Contains(c.after, []byte(g.Element)):
		return c.after, nil
	case g.Key == nil:
		return append(slices.Clone(c.after), g.Element...), nil
	case filepath.Ext(c.Path) == ".toml":
		return g.AddTOML(c.after)
	}
	return g.AddJSON(c.after)
}

func (g *grant) remove(c *Change) (text []byte, err error) {
	switch {
	case c.after == nil:
		return nil, nil
	case g.Key == nil:
		text = []byte(strings.Replace(string(c.after), g.Element, "", 1))
	case filepath.Ext(c.Path) == ".toml":
		text, err = g.RemoveTOML(c.after)
	default:
		text, err = g.RemoveJSON(c.after)
	}
	if (g.Key == nil || g.Table != nil) && bytes.Equal(text, c.after) {
		c.Notes = append(c.Notes, "what --allow wrote into "+c.Path+" was edited since, and stays as it is")
	}
	if g.Created && len(bytes.Trim(text, "{} \r\n")) == 0 {
		return nil, err
	}
	return text, err
}
