import type { OnLab } from '../../cluster/manifests/stand-ins/stand-in.ts'

export const MYSQL_ON_LAB: OnLab = {
  sizes: [
    { name: /innodb[_-]buffer[_-]pool[_-]size/ },
    { name: /(?:key|innodb[_-]log|aria[_-]pagecache)[_-]buffer[_-]size/, part: 1 / 2 },
    {
      name: /innodb[_-](?:log[_-]file[_-]size|redo[_-]log[_-]capacity)|gcache\.size/,
      part: 1 / 2,
      isOnDisk: true,
    },
  ],
}
