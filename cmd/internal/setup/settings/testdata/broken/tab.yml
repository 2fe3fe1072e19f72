handlers:
	- name: a
