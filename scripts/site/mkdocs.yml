# The settings of the site. stage.py adds the paths and the menu.
site_name: Coordkit
strict: true
use_directory_urls: false
theme:
  name: material
  font: false # loads nothing from other servers
  features:
    - content.code.copy
    - navigation.tabs
    - search.highlight
plugins:
  - search:
      separator: '[\s\-.,()]+' # so that "ttl" finds coordkit.locks.ttl
extra_css:
  - site.css
extra_javascript:
  - message-search.js
markdown_extensions:
  - tables
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub, because log messages name them.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
