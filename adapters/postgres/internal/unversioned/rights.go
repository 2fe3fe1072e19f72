package unversioned

import (
	"regexp"
	"strings"
)

// ownObjects returns a WITH clause for the tables, types, routines and sequences that script creates, as far as the
// schema has them. Users may keep objects of their own in the schema, whose rights must not change.
// It includes the table line if order by key has created that, as an object without data of its own.
// It needs no right on the schema.
func ownObjects(schema, script string) string {
	withRights := only(objects(), func(o object) bool { return !o.isIndex() })
	return `
WITH own AS MATERIALIZED (
  SELECT *, format('%s.%I%s', namespace::regnamespace, name, arguments) AS label FROM (
    SELECT oid, relname, relnamespace, relowner, relacl, CASE relkind WHEN 'S' THEN 'SEQUENCE' WHEN 'c' THEN 'TYPE' ELSE 'TABLE' END,
      relname = ANY(` + RequiredTables(script) + `), NULL
    FROM pg_class WHERE relkind IN ('r', 'S', 'c') AND (relname = ANY(` + RequiredTables(script) + `) OR relname = ANY(` + nameArray(relations()) + `))
    UNION ALL SELECT oid, proname, pronamespace, proowner, proacl, 'ROUTINE', false,
      CASE WHEN (SELECT count(*) FROM pg_proc WHERE proname = p.proname AND pronamespace = p.pronamespace) > 1
        THEN '(' || oidvectortypes(proargtypes) || ')' END
    FROM pg_proc AS p WHERE ` + isCreatedRoutine(script) + `
  ) AS object (id, name, namespace, owner, acl, kind, has_data, arguments)
  WHERE namespace = to_regnamespace(` + schema + `) AND id NOT IN (SELECT id FROM (` + findClashes(schema, withRights) + `) AS clash))`
}

// relations returns the optional tables, types and sequences.
func relations() []object {
	return only(objects(), func(o object) bool { return o.kind == table || o.kind == rowType || o.kind == sequence })
}

// RequiredTables returns an SQL array with the names of the tables that script creates, apart from the optional ones.
func RequiredTables(script string) string {
	var names []string
	for _, match := range regexp.MustCompile(`CREATE TABLE (\w+)`).FindAllStringSubmatch(script, -1) {
		names = append(names, match[1])
	}
	return "'{" + strings.Join(names, ",") + "}'"
}

// isCreatedRoutine returns a condition on pg_proc for the routines that script creates. It compares the types of
// the arguments too, because an application may have overloaded a name such as finish.
func isCreatedRoutine(script string) string {
	var names, signatures []string
	create := regexp.MustCompile(`CREATE (?:OR REPLACE )?(?:FUNCTION|PROCEDURE) (\w+)\(([^)]*)\)`)
	for _, match := range create.FindAllStringSubmatch(script, -1) {
		var types []string
		for parameter := range strings.SplitSeq(match[2], ",") {
			parameter, _, _ = strings.Cut(parameter, " DEFAULT ")
			if words := strings.Fields(parameter); len(words) > 0 && words[0] != "OUT" {
				types = append(types, words[len(words)-1])
			}
		}
		names, signatures = append(names, match[1]), append(signatures, "'"+match[1]+" "+strings.Join(types, ", ")+"'")
	}
	const signature = "proname || ' ' || replace(oidvectortypes(proargtypes), pronamespace::regnamespace || '.', '')"
	return "proname = ANY('{" + strings.Join(names, ",") + "}') AND " + signature + " IN (" + strings.Join(signatures, ", ") + ")"
}

// ActAsOwner returns SQL after which a transaction has the role of the tables' owner. That role also gets what
// an administrator's process has created, since it could not replace that otherwise. script creates a new schema.
func ActAsOwner(script string) string {
	return `
DO $owner$ DECLARE
  _owner name := pg_get_userbyid(` + ownerOf(currentSchema) + `);
  _object text;
BEGIN
  FOR _object IN ` + ownObjects(currentSchema, script) + `
    SELECT kind || ' ' || label FROM own WHERE pg_get_userbyid(owner) <> _owner AND pg_has_role(owner, 'USAGE')
  LOOP
    EXECUTE format('ALTER %s OWNER TO %I', _object, _owner);
  END LOOP;
  PERFORM set_config('role', _owner, true);
END $owner$;`
}

// MemberRights returns a query for the rights that a new member needs, each as the words between GRANT and TO. It
// leaves out the routines and sequences that all roles may use, and has no rows unless the schema has an inbox.
// script creates a new schema.
func MemberRights(schema, script string) string {
	return ownObjects(schema, script) + `
SELECT format('%s ON %s %s', rights, kind, string_agg(label, ', ' ORDER BY label))
FROM own JOIN (VALUES ('TABLE', 'SELECT, INSERT, UPDATE, DELETE'), ('ROUTINE', 'EXECUTE'), ('SEQUENCE', 'USAGE')) AS needed (kind, rights) USING (kind)
WHERE EXISTS (SELECT FROM own WHERE name = 'tundish') AND CASE kind
  WHEN 'ROUTINE' THEN NOT has_function_privilege('public', id, 'EXECUTE')
  WHEN 'SEQUENCE' THEN NOT has_sequence_privilege('public', id, 'USAGE')
  ELSE true END
GROUP BY kind, rights ORDER BY kind DESC`
}

// MissingGrants returns a query for the GRANT statements that roles lack in the current schema (PG-16.3). A role
// that may write all tables with data needs all other objects too, and one that may read them needs what pg_dump
// reads. The second column is true if the role has its rights on those tables itself, and not from a group.
// script creates a new schema.
func MissingGrants(script string) string {
	return ownObjects(currentSchema, script) + `,
role (id, name) AS (SELECT oid, quote_ident(rolname) FROM pg_roles WHERE rolname !~ '^pg_' UNION ALL SELECT 0, 'PUBLIC'),
writing (rights) AS (SELECT '{SELECT,INSERT,UPDATE,DELETE}'::text[]),
rule (held, kind, needed) AS (VALUES
  ((TABLE writing), 'TABLE', (TABLE writing)), ((TABLE writing), 'ROUTINE', '{EXECUTE}'), ((TABLE writing), 'SEQUENCE', '{USAGE}'),
  ('{SELECT}', 'TABLE', '{SELECT}'), ('{SELECT}', 'SEQUENCE', '{SELECT}')),
entitled AS (
  SELECT role.id, role.name, rule.kind, needed,
    bool_and(EXISTS (SELECT FROM aclexplode(acl) WHERE grantee = role.id AND privilege_type = privilege)) AS is_direct
  FROM role, rule, unnest(held) AS privilege, own WHERE has_data
  GROUP BY 1, 2, 3, 4 HAVING bool_and(has_table_privilege(role.id, own.id, privilege)))
SELECT format('GRANT %s ON %s %s TO %s', string_agg(DISTINCT privilege, ', '), kind, string_agg(DISTINCT label, ', '), entitled.name), is_direct
FROM entitled JOIN own USING (kind), unnest(needed) AS privilege
WHERE NOT CASE kind
  WHEN 'TABLE' THEN has_table_privilege(entitled.id, own.id, privilege)
  WHEN 'SEQUENCE' THEN has_sequence_privilege(entitled.id, own.id, privilege)
  ELSE has_function_privilege(entitled.id, own.id, privilege) END
GROUP BY entitled.name, kind, is_direct ORDER BY entitled.name, kind`
}
