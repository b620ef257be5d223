post_hooks: []
